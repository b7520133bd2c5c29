# Builds the program when npm packs a clone or a git URL.
# During a global install npm does not fetch what the build needs.
if ! command -v rolldown >/dev/null; then
  echo 'error: npm cannot build capfn in this install; run: npm pack <git URL> && npm install --global ./capfn-*.tgz' >&2
  exit 1
fi
sh release/link-node.sh
exec node release/image/build.ts --only-program
