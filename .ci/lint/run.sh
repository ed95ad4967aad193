#!/bin/sh
# Runs the linters, reports all faults, and ends with 1 if there are any. Installs the pinned tools when they are missing.
#
#   ./morphogen lint [--fix]    --fix lets Prettier format the files first
set -eu
cd "$(dirname -- "$0")/../.."

for tool in git node npm; do
    if ! command -v "$tool" >/dev/null; then
        echo "lint: $tool is missing. Install git, and Node.js 26 or newer with npm." >&2
        exit 1
    fi
done

# The type check needs the declarations of the client's dependencies.
sh .ci/npm.sh .ci/lint client-lib/typescript

exec node .ci/lint/lint.mjs "$@"
