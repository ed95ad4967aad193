#!/bin/sh
# Makes the standalone archive: the wallet archive with this machine's Java and Node.js.
#
#   standalone.sh WALLET TIME [PLATFORM RUNTIME]    packs WALLET-PLATFORM; tests bring another platform's runtime
set -eu
here=$(dirname -- "$0")
time=$2
# shellcheck source=archives.sh
. "$here/archives.sh"

platform=${3:-$(node -p 'process.platform + "-" + process.arch' | sed 's/darwin/macos/; s/win32/windows/')}
folder=$1-$platform
cp -R "$1" "$folder"
if [ -n "${4:-}" ]; then
    cp -R "$4" "$folder/runtime"
else
    # --strip-debug would need GNU's objcopy.
    "$JAVA_HOME/bin/jlink" --strip-java-debug-attributes --no-man-pages --no-header-files --output "$folder/runtime" --add-modules \
        java.logging,java.naming,java.net.http,java.sql,java.xml,jdk.httpserver,jdk.management,jdk.naming.dns,jdk.net,jdk.unsupported
    node "$here/copy-node.mjs" "$folder/runtime"
    node "$here/sbom.mjs" add-runtime "$folder/sbom.json" "$JAVA_HOME"
fi
# Netty has its native libraries in a jar for each platform, which it names in its own way.
classifier=$(echo "$platform" | sed 's/macos/osx/; s/x64/x86_64/; s/arm64/aarch_64/')
for native in "$folder"/lib/netty-*_64.jar "$folder"/licences/netty-*_64; do
    case $native in
        *-"$classifier" | *-"$classifier".jar) ;;
        *) rm -r "$native" ;;
    esac
done
node "$here/sbom.mjs" keep-native "$folder/sbom.json" "$classifier"
case $platform in
    windows-*)
        rm "$folder/bin/morphogen" "$folder/lib/launch.sh"
        cp "$here/windows/morphogen.cmd" "$folder/bin"
        ;;
esac

write_sums "$folder"
settle "$folder"
case $platform in
    windows-*) "$JAVA_HOME/bin/jar" --create --no-manifest --file "$folder.zip" -C "${folder%/*}" "${folder##*/}" && echo "$folder.zip" ;;
    *) pack "$folder" ;;
esac
