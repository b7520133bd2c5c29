name: Test

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:

permissions:
  contents: read

jobs:
  # As a newcomer runs it: a shallow clone, empty caches, no root.
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    env:
      CAPFN_NO_SKIPS: "1"
    steps:
      - uses: actions/checkout@9c091bb21b7c1c1d1991bb908d89e4e9dddfe3e0 # v7.0.0
        with:
          persist-credentials: false
      - run: npm ci
      - run: npm test
      - run: npm run demo
      - name: Check that no download fell back to a Go build
        run: test ! -e ~/.cache/capfn/bin
