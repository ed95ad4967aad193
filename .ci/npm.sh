#!/bin/sh
# npm.sh FOLDER...: installs the locked npm packages of each folder, unless they are there and current.
set -eu
for folder; do
    installed=$folder/node_modules/.package-lock.json
    if [ ! -f "$installed" ] || [ -n "$(find "$folder/package-lock.json" -newer "$installed")" ]; then
        echo "Installing the npm packages of $folder."
        (cd "$folder" && npm ci --include=dev --ignore-scripts --no-audit --no-fund --prefer-offline --loglevel=error >/dev/null)
    fi
done >&2
