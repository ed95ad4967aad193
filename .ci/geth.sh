#!/bin/sh
# Prints the path of the geth that tests and benchmarks run, and builds it if it is not there. Needs Go.
#
#   geth.sh [--path]    --path builds nothing
set -eu

version=v1.17.12
folder=${XDG_CACHE_HOME:-$HOME/.cache}/morphogen/geth-$version
if [ ! -x "$folder/geth" ] && [ "${1:-}" != --path ]; then
    echo "Building geth $version into $folder; that takes some minutes, once." >&2
    mkdir -p "$folder"
    GOBIN=$folder go install "github.com/ethereum/go-ethereum/cmd/geth@$version" >&2
fi
echo "$folder/geth"
