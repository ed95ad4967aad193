name: CI
on:
  push: { branches: [main] }
  pull_request:
permissions:
  contents: read
defaults:
  run: { shell: bash }

jobs:
  all:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # The tests mount disks and make network namespaces.
    container: { image: "node:26-bookworm", options: --privileged --init }
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25, cache: maven }
      - uses: mamba-org/setup-micromamba@v3
        with: { init-shell: none }
      # The checkout belongs to the runner's user.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run

  readme:
    strategy:
      fail-fast: false
      matrix: { system: [macos-15, ubuntu-24.04-arm] }
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    # As on a user's machine, tests that lack a tool are skipped.
    env: { CI: "false" }
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25, cache: maven }
      - uses: actions/setup-node@v5
        with: { node-version: 26, package-manager-cache: false }
      - run: ./morphogen demo
      - run: ./morphogen test

  files:
    uses: ./.github/workflows/files.yml
