#!/bin/sh
# Makes a release of what is built: an archive, a smaller one for wallets, a Debian package and a container image, all in
# deploy/target/release.
# The same sources give the same archive and Debian package, byte for byte, with --no-cache: the JVM writes start-up caches
# differently each time, and jlink the image's Java.
#
#   ./morphogen package [--no-cache]    --no-cache leaves those caches out
set -eu

here=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd)
root=$(CDPATH= cd -- "$here/../../.." && pwd)
out=$root/deploy/target/release
jars=$root/deploy/target/morphogen/lib
version=$(sed -n '/<artifactId>morphogen<\/artifactId>/{n;s/.*<version>\(.*\)<\/version>.*/\1/p;q}' "$root/pom.xml")
# All files bear this time, which the build's settings state too.
time=$(sed -n 's/.*<project.build.outputTimestamp>\(.*\)<.*/\1/p' "$root/pom.xml")
name=morphogen-$version
stage=$out/$name

fail() {
    echo "morphogen package: $*" >&2
    exit 1
}

[ -d "$jars" ] || fail "nothing is built; run ./morphogen --version first"
command -v busybox >/dev/null || fail "busybox is missing; install it (package busybox-static)"
[ -n "$version" ] && [ -n "$time" ] || fail "cannot read the version from $root/pom.xml"
command -v node >/dev/null || fail "the SBOM, the gateway's EVM and the demo's page need Node.js 20 or newer with npm"

rm -rf "$out"
mkdir -p "$stage/lib" "$stage/licences" "$stage/share/man/man1" "$stage/share/bash-completion/completions"
cp -r "$jars"/*.jar "$jars/demo" "$stage/lib"
cp -r "$here/bin" "$here/examples" "$here/monitoring" "$here/systemd" "$root"/deploy/compose-*.yaml "$stage"
cp "$here/lib/launch.sh" "$stage/lib"
cp -r "$root/deploy/kubernetes" "$stage"
sed 's|src/release/||' "$root/deploy/compose.yaml" >"$stage/compose.yaml"
cp -r "$root/docs" "$root/CHANGELOG.md" "$root/LICENSE" "$stage"
cp "$root/deploy/target/bom.json" "$stage/sbom.json"

# Each jar's own licences and notices. Many jars have none: they get ours if the SBOM states the same, or the
# text in licences/ whose name theirs begins with.
for jar in "$stage"/lib/*.jar; do
    jar_name=$(basename "$jar" .jar)
    folder=$stage/licences/$jar_name
    mkdir "$folder"
    busybox unzip -qo -d "$folder" "$jar" 'META-INF/*' LICENSE LICENSE.txt
    find "$folder" -type f ! -iname '*license*' ! -iname '*notice*' -delete
    find "$folder" -mindepth 2 -type f -exec mv {} "$folder" \;
    find "$folder" -mindepth 1 -type d -empty -delete
    for text in "$here"/licences/*.txt; do
        case $jar_name in "$(basename "$text" .txt)"*) cp "$text" "$folder" ;; esac
    done
    if [ -z "$(find "$folder" -iname '*license*')" ] &&
        node "$here/sbom.mjs" licences "$stage/sbom.json" "$jar_name" | grep -Fx Apache-2.0 >/dev/null; then
        cp "$root/LICENSE" "$folder"
    fi
    [ -n "$(ls "$folder")" ] || fail "$jar_name has no licence: put its text into $here/licences"
done

# The demo's page and the gateway's EVM, for people without npm. The packages in them are listed, and bring their licences, as jars do.
sh "$root/client-lib/typescript/page/build.sh" "$out/page" >&2 || fail "the demo's page needs Node.js 20 or newer with npm"
cp -r "$out/page/finished" "$stage/lib/page"
sh "$root/client-lib/typescript/gateway/build.sh" "$out/evm" >&2 || fail "the gateway's EVM needs Node.js 20 or newer with npm"
cp "$out/evm/evm.mjs" "$stage/lib"
for made in page evm; do
    npm ls --prefix "$out/$made" --all --omit=dev --parseable | sed 1d
done | awk -F /node_modules/ '!seen[$NF]++' >"$out/packages"
while read -r package; do
    folder=$stage/licences/${package##*/node_modules/}
    mkdir -p "$folder"
    case $package in
    # It has no text of its licences: Apache-2.0, and Google's for the varint code.
    */@bufbuild/protobuf) cp "$root/LICENSE" "$here/licences/protobuf.txt" "$folder" ;;
    # Some have no text of their licence, which is the same for all.
    */@ethereumjs/mpt) cp "$out/evm/node_modules/@ethereumjs/vm"/LICENSE* "$folder" ;;
    *) cp "$package"/[Ll][Ii][Cc][Ee][Nn][Ss][Ee]* "$folder" ;;
    esac
done <"$out/packages"
xargs -d '\n' node "$here/sbom.mjs" add-npm "$stage/sbom.json" <"$out/packages"
rm -rf "$out/page" "$out/evm" "$out/packages"

export MORPHOGEN_JAVA_HOME="$JAVA_HOME"
"$stage/bin/morphogen" manual --man "$stage/share/man/man1" \
    --completion "$stage/share/bash-completion/completions/morphogen"
gzip -9n "$stage"/share/man/man1/*

settle() {
    find "$1" -exec touch -h -d "$time" {} +
    chmod -R u=rwX,go=rX "$1"
}

pack() {
    tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="$time" -C "$1" -c "$2" | gzip -9n
}

settle "$stage"
(cd "$stage" && find . -type f ! -name SHA256SUMS -exec sha256sum {} + | LC_ALL=C sort -k 2 >SHA256SUMS)
if [ "${1:-}" != --no-cache ]; then
    "$stage/bin/morphogen" warm-up
    rm -f "$stage/cache/build.log"
    [ -f "$stage/cache/classes.aot" ] || fail "the start-up caches could not be created"
fi
# The caches must be newer than the jars that they were made from.
touch -h -d "$time" "$stage/SHA256SUMS" "$stage"
tar --sort=name --owner=0 --group=0 --numeric-owner -C "$out" -c "$name" | gzip -6n >"$out/$name.tar.gz"
echo "$out/$name.tar.gz"

sh "$here/wallet.sh" "$stage" "$out/wallet/morphogen-wallet-$version" "$time"
. "$here/debian.sh"
. "$here/image.sh"
