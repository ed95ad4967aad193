#!/bin/sh
# Makes the wallet archive: a release without the servers, the demo and the operators' files.
#
#   wallet.sh RELEASE FOLDER TIME    fills FOLDER from the unpacked RELEASE, and packs it with that time on every file
set -eu
here=$(dirname -- "$0")
release=$1
folder=$2
time=$3
# shellcheck source=archives.sh
. "$here/archives.sh"

mkdir -p "$folder"
for part in bin lib licences docs sbom.json CHANGELOG.md LICENSE; do
    cp -R "$release/$part" "$folder"
done
rm -r "$folder/lib/demo" "$folder/lib/page"
# The gateway gives its metrics as text, so it needs no writer of Prometheus's binary format.
dropped=$(node "$here/sbom.mjs" keep "$folder/sbom.json" gateway picocli logback-classic jul-to-slf4j -prometheus-metrics-exposition-formats)
for jar in $dropped; do
    rm -r "${folder:?}/lib/$jar"*.jar "${folder:?}/licences/$jar"*
done

write_sums "$folder"
settle "$folder"
pack "$folder"
