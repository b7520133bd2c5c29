name: Integration

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:

permissions:
  contents: read

jobs:
  integration:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # LXD, Incus and Harvester's controllers need root on Debian 12, and a /tmp that is not an overlay.
    container:
      image: node:24-bookworm
      options: --privileged --init --volume /tmp
    env:
      CAPFN_NO_SKIPS: "1"
    steps:
      - uses: actions/checkout@9c091bb21b7c1c1d1991bb908d89e4e9dddfe3e0 # v7.0.0
        with:
          # The upgrade tests build earlier commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/cache@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5
        with:
          path: ~/.cache/capfn/bin
          key: programs-${{ hashFiles('**/go.sum', 'lab/**/*.go') }}
          restore-keys: programs-
      - run: git config --global --add safe.directory "$PWD" && apt-get update
      - run: npm ci
      - run: npm run test:integration
