name: Release tests

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

env:
  CAPFN_NO_SKIPS: "1"

jobs:
  debian:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        part: [images, signatures, install, skaffold, incus, soak]
    container:
      image: node:24-bookworm
      options: --privileged --init --volume /tmp
    steps:
      - uses: actions/checkout@9c091bb21b7c1c1d1991bb908d89e4e9dddfe3e0 # v7.0.0
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$PWD" && apt-get update
      - run: npm ci
      - run: npm run test:release -- ${{ matrix.part }}

  # These use the runner's Docker daemon. Building the image needs root.
  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        part: [kind-in-process, kind-keda, kind-knative]
    steps:
      - uses: actions/checkout@9c091bb21b7c1c1d1991bb908d89e4e9dddfe3e0 # v7.0.0
        with:
          persist-credentials: false
      - run: npm ci
      - run: sudo --preserve-env env "PATH=$PATH" npm run test:release -- ${{ matrix.part }}
