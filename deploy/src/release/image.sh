# Part of package.sh: a container image as a file, in the OCI format that `docker load`, `podman load` and `skopeo` take.
# Made without a container engine. It has the C library and a busybox of this machine, Java without what the program does
# not need, Node.js, and the program; it runs as a user without rights.
image=$out/image
user=65532
blobs=$image/blobs/sha256
mkdir -p "$blobs"

# blob FILE: puts a file where its digest says; prints the digest.
blob() {
    digest=$(sha256sum <"$1" | cut -d ' ' -f 1)
    mv "$1" "$blobs/$digest"
    printf %s "$digest"
}

# layer FOLDER: packs a folder as a layer; sets diff (of its content), digest and size.
layer() {
    tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="$time" -C "$1" -c . >"$out/layer.tar"
    diff=$(sha256sum "$out/layer.tar" | cut -d ' ' -f 1)
    gzip -6n "$out/layer.tar"
    size=$(stat -c %s "$out/layer.tar.gz")
    digest=$(blob "$out/layer.tar.gz")
    rm -rf "$1"
    layers="$layers${layers:+,}{\"mediaType\":\"application/vnd.oci.image.layer.v1.tar+gzip\",\"size\":$size,\"digest\":\"sha256:$digest\"}"
    diffs="$diffs${diffs:+,}\"sha256:$diff\""
    paths="$paths${paths:+,}\"blobs/sha256/$digest\""
}

busybox=$(command -v busybox) || fail "the image's launcher needs busybox, which is missing; install it (package busybox-static)"
if ldd "$busybox" >/dev/null 2>&1; then
    fail "$busybox is dynamically linked; install the package busybox-static"
fi
layers= diffs= paths=

base=$out/base
mkdir -p "$base/bin" "$base/etc" "$base/tmp" "$base/data" "$base/lib64"
cp "$busybox" "$base/bin/busybox"
# The launcher needs most of these, and `kubectl cp` tar.
for tool in sh cat cut dirname find grep head ls mkdir mv readlink rm sleep tar; do
    ln -s busybox "$base/bin/$tool"
done
"$JAVA_HOME/bin/jlink" --strip-debug --no-man-pages --no-header-files --output "$out/java" --add-modules \
    java.se,jdk.crypto.ec,jdk.httpserver,jdk.incubator.vector,jdk.jfr,jdk.management,jdk.naming.dns,jdk.unsupported,jdk.zipfs
node "$here/copy-node.mjs" "$out/java"
# Some jars unpack a library when they are used. JCuda's also needs NVIDIA's driver, which the container runtime mounts.
mkdir "$out/natives"
for jar in "$stage"/lib/*-linux-*.jar "$stage"/lib/shard-node-*.jar; do
    (cd "$out/natives" && "$JAVA_HOME/bin/jar" tf "$jar" | grep -E '(JCudaDriver|netty|morphogen).*\.so$' | xargs -r "$JAVA_HOME/bin/jar" xf "$jar")
done
# The image's loader has no cache, so it needs Debian's libraries, even if this machine prefers a compiler's own.
LD_LIBRARY_PATH=/lib/$(uname -m)-linux-gnu \
    find "$out/java/bin" "$out/java/lib" "$out/natives" \( -name '*.so' -o -name java -o -name node \) -exec ldd {} + 2>/dev/null |
    sed -n 's|^[^/]*\(/.*\) (0x.*|\1|p' | grep -vF -e "$out" -e libcuda | sort -u | while read -r library; do
    mkdir -p "$base$(dirname "$library")"
    cp -L "$library" "$base$library"
done

# Java and Node.js have their licences in /opt/java/legal. Those of this machine's packages go where Debian has them. All get an
# entry in the image's SBOM.
mkdir -p "$base/usr/lib/locale"
cp -R /usr/lib/locale/C.utf8 "$base/usr/lib/locale"
{ echo "$busybox" && (cd "$base" && find lib* usr/lib -type f) | sort | sed 's|^|/|'; } >"$out/files"
while read -r file; do
    file=${file#/usr}
    package=$(dpkg-query -S "$file" "/usr$file" 2>/dev/null | sed -n '1s/: .*//p')
    [ -n "$package" ] || fail "no installed package owns $file, so its licence is unknown"
    doc=usr/share/doc/${package%:*}
    if [ ! -d "$base/$doc" ]; then
        mkdir -p "$base/$doc"
        cp "/$doc/copyright" "$base/$doc"
        dpkg-query -W -f '${Package}=${Version}\n' "$package" >>"$out/components"
    fi
done <"$out/files"
cp -rL /usr/share/common-licenses "$base/usr/share"

printf 'root:x:0:0::/:/bin/sh\nmorphogen:x:%s:%s::/data:/bin/sh\n' $user $user >"$base/etc/passwd"
printf 'root:x:0:\nmorphogen:x:%s:\n' $user >"$base/etc/group"
printf 'hosts: files dns\n' >"$base/etc/nsswitch.conf"
chmod 1777 "$base/tmp"
chmod 777 "$base/data"
layer "$base"

mkdir -p "$out/runtime/opt"
mv "$out/java" "$out/runtime/opt/java"
layer "$out/runtime"

mkdir -p "$out/program/opt/morphogen"
cp -a "$stage/bin" "$stage/lib" "$stage/licences" "$stage/LICENSE" "$stage/sbom.json" "$out/program/opt/morphogen"
xargs node "$here/sbom.mjs" add-runtime "$out/program/opt/morphogen/sbom.json" "$JAVA_HOME" <"$out/components"
layer "$out/program"

# Container runtimes mount NVIDIA's driver into one of the folders of LD_LIBRARY_PATH.
cat >"$out/config.json" <<CONFIG
{"created":"$time","architecture":"$(dpkg --print-architecture)","os":"linux","config":{"User":"$user:$user","WorkingDir":"/data",
"Env":["PATH=/opt/morphogen/bin:/bin","MORPHOGEN_JAVA_HOME=/opt/java","HOME=/data","NVIDIA_DRIVER_CAPABILITIES=compute,utility",
"LD_LIBRARY_PATH=/usr/local/nvidia/lib64:/usr/lib64"],"Entrypoint":["/opt/morphogen/bin/morphogen"],
"Volumes":{"/data":{}},"Labels":{"org.opencontainers.image.title":"Morphogen","org.opencontainers.image.version":"$version",
"org.opencontainers.image.licenses":"Apache-2.0"}},"rootfs":{"type":"layers","diff_ids":[$diffs]}}
CONFIG
size=$(stat -c %s "$out/config.json")
config=$(blob "$out/config.json")
cat >"$out/manifest.json" <<MANIFEST
{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json","config":{"mediaType":"application/vnd.oci.image.config.v1+json",
"size":$size,"digest":"sha256:$config"},"layers":[$layers]}
MANIFEST
size=$(stat -c %s "$out/manifest.json")
manifest=$(blob "$out/manifest.json")
printf '{"imageLayoutVersion":"1.0.0"}' >"$image/oci-layout"
cat >"$image/index.json" <<INDEX
{"schemaVersion":2,"manifests":[{"mediaType":"application/vnd.oci.image.manifest.v1+json","size":$size,"digest":"sha256:$manifest",
"annotations":{"org.opencontainers.image.ref.name":"$version",
"io.containerd.image.name":"docker.io/library/morphogen:$version"}}]}
INDEX
# What `docker load` reads of older engines.
printf '[{"Config":"blobs/sha256/%s","RepoTags":["morphogen:%s"],"Layers":[%s]}]' "$config" "$version" "$paths" \
    >"$image/manifest.json"
tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="$time" -C "$image" -cf "$out/$name-image.tar" .
rm -rf "$image" "$out/natives" "$out/files" "$out/components"
echo "$out/$name-image.tar"
