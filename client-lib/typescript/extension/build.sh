#!/bin/sh
# Makes the unpacked extension in FOLDER. Run "npm ci --ignore-scripts" in the package first.
#
#   build.sh FOLDER
set -eu
here=$(dirname -- "$0")
"$here/../node_modules/.bin/esbuild" "$here/worker.ts" "$here/popup.ts" --bundle --format=esm --minify \
    --outdir="${1:?name a folder}" --log-level=warning
cp "$here/manifest.json" "$here/popup.html" "$1"
