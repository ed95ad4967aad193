name: Release files
on: workflow_call
permissions:
  contents: read
defaults:
  run: { shell: bash }

jobs:
  linux:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container: node:26-bookworm
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25, cache: maven }
      - uses: mamba-org/setup-micromamba@v3
        with: { init-shell: none }
      - run: sh .ci/install.sh
      - run: ./morphogen package
      - run: sh .ci/check-wallet.sh
      - uses: actions/upload-artifact@v7
        with:
          name: linux
          path: |
            deploy/target/release/*.tar.gz
            deploy/target/release/*.tar
            deploy/target/release/*.deb
            deploy/target/release/wallet/*.tar.gz

  image:
    needs: linux
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v8
        with: { name: linux, path: deploy/target/release }
      - run: sh .ci/check-image.sh

  standalone:
    strategy:
      fail-fast: false
      matrix: { system: [windows-2025, macos-15, macos-15-intel, ubuntu-24.04-arm] }
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25, cache: maven }
      - uses: actions/setup-node@v5
        with: { node-version: 26, package-manager-cache: false }
      - run: ./morphogen package --wallet
      - run: sh .ci/check-wallet.sh
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.system }}
          path: |
            deploy/target/release/wallet/*64.tar.gz
            deploy/target/release/wallet/*64.zip
