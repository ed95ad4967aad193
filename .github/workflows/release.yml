name: Release
on:
  push: { tags: ["v*"] }
permissions:
  contents: read

jobs:
  files:
    uses: ./.github/workflows/files.yml

  publish:
    needs: files
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions: { contents: write, id-token: write, attestations: write }
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v8
        with: { path: target/files, merge-multiple: true }
      - run: sh .ci/publish.sh "$GITHUB_REF_NAME" target/files
        env:
          GH_TOKEN: ${{ github.token }}
      - uses: actions/attest-build-provenance@v3
        with: { subject-checksums: target/files/SHA256SUMS }
