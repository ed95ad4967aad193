#!/bin/sh
# Makes the archive for a wallet's user: a release without the servers' libraries, the demo and the operators' files.
#
#   wallet.sh RELEASE FOLDER TIME    fills FOLDER from the unpacked RELEASE, and packs it with that time on every file
set -eu
release=$1
folder=$2
time=$3

mkdir -p "$folder"
for part in bin lib licences docs sbom.json CHANGELOG.md LICENSE; do
    cp -a "$release/$part" "$folder"
done
rm -r "$folder/lib/demo" "$folder/lib/page"
# Every command takes its exit codes and output formats from the coordinator's jar, but needs none of that jar's libraries.
dropped=$(node "$(dirname -- "$0")/sbom.mjs" keep "$folder/sbom.json" coordinator gateway picocli logback-classic jul-to-slf4j)
for jar in $dropped; do
    rm -r "${folder:?}/lib/$jar"*.jar "${folder:?}/licences/$jar"*
done

cd "$folder"
sums=$(find . -type f -exec sha256sum {} + | LC_ALL=C sort -k 2)
echo "$sums" >SHA256SUMS
tar --sort=name --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX --mtime="$time" -C .. -c "${folder##*/}" |
    gzip -6n >"$folder.tar.gz"
echo "$folder.tar.gz"
