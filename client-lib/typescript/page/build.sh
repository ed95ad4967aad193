#!/bin/sh
# Makes the demo's page in FOLDER/finished: index.html, style.css, and page.js with all that they load. Needs Node.js 26 or
# newer with npm, which takes the packages from its registry.
#
#   build.sh FOLDER
set -eu
sources=$(dirname -- "$0")
mkdir -p "$1"
# In a folder of its own it gets the packages that the lock file names, whatever is installed beside the sources.
cp -R "$sources" "$sources/../src" "$sources/../tsconfig.json" "$sources"/package*.json "$1"
cd "$1"
npm ci --include=dev --ignore-scripts --no-audit --no-fund --no-update-notifier --prefer-offline --loglevel=error
node_modules/.bin/esbuild page/page.ts page/index.html page/style.css --bundle --format=esm --minify --loader:.html=copy \
    --outdir=finished --log-level=warning
