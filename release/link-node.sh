#!/bin/sh
# Gives npm's scripts the Node 24 that `npm ci` has fetched. npm 9, which Debian 12 has, removes that link with the Node of the other processor.
[ -e node_modules/.bin/node ] && exit 0
for node in node_modules/node-linux-*/bin/node; do
  [ -x "$node" ] && ln -sf "../${node#node_modules/}" node_modules/.bin/node
done
exit 0
