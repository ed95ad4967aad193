# Part of package.sh: the Debian package. It brings a user, services that do not start by themselves, and examples.
deb=$out/debian
mkdir -p "$deb/DEBIAN" "$deb/usr/lib" "$deb/usr/bin" "$deb/usr/share" "$deb/lib/systemd/system" "$deb/etc/morphogen"
cp -a "$stage" "$deb/usr/lib/morphogen"
mv "$deb/usr/lib/morphogen/share/man" "$deb/usr/lib/morphogen/share/bash-completion" "$deb/usr/share"
mv "$deb/usr/lib/morphogen/systemd"/*.service "$deb/lib/systemd/system"
mkdir -p "$deb/usr/share/doc/morphogen"
mv "$deb/usr/lib/morphogen/docs" "$deb/usr/lib/morphogen/examples" "$deb/usr/lib/morphogen/CHANGELOG.md" \
    "$deb/usr/lib/morphogen/monitoring" "$deb/usr/lib/morphogen"/compose*.yaml "$deb/usr/lib/morphogen/kubernetes" \
    "$deb/usr/share/doc/morphogen"
# Nobody's shell has the variable that the services set.
sed -i 's|\${MORPHOGEN_DATA}|/var/lib/morphogen|' "$deb/usr/share/doc/morphogen/examples"/*.yaml
cp "$deb/usr/lib/morphogen/LICENSE" "$deb/usr/share/doc/morphogen/copyright"
# The JVM would refuse the start-up caches, since dpkg gives the folders a new time.
rm -rf "$deb/usr/lib/morphogen/cache" "$deb/usr/lib/morphogen/share" "$deb/usr/lib/morphogen/systemd" "$deb/usr/lib/morphogen/SHA256SUMS"
ln -s ../lib/morphogen/bin/morphogen "$deb/usr/bin/morphogen"
cat >"$deb/DEBIAN/control" <<CONTROL
Package: morphogen
Version: $(printf %s "$version" | sed 's/-SNAPSHOT/~snapshot/')
Architecture: all
Maintainer: Morphogen authors <security@morphogen.example>
Installed-Size: $(du -sk "$deb/usr" | cut -f 1)
Depends: temurin-25-jdk | temurin-25-jre | openjdk-25-jre-headless
Recommends: nodejs (>= 26)
Section: net
Priority: optional
Description: private reads of Ethereum's state
 Runs a party's shard nodes, coordinators and ZooKeeper, and the private RPC
 endpoint for wallets.
CONTROL
cat >"$deb/DEBIAN/postinst" <<'POSTINST'
#!/bin/sh
set -e
if ! getent passwd morphogen >/dev/null; then
    useradd --system --home-dir /var/lib/morphogen --shell /usr/sbin/nologin morphogen
fi
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload
fi
POSTINST
cat >"$deb/DEBIAN/prerm" <<'PRERM'
#!/bin/sh
# An update leaves services running with what they have loaded: restart one node after the other when it suits you.
set -e
if [ "$1" = remove ] && [ -d /run/systemd/system ]; then
    systemctl disable --now morphogen-party morphogen-node morphogen-coordinator morphogen-zookeeper
fi
PRERM
cat >"$deb/DEBIAN/postrm" <<'POSTRM'
#!/bin/sh
# Leaves /var/lib/morphogen and /etc/morphogen alone: they hold the party's rows and keys.
set -e
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload
fi
POSTRM
chmod 755 "$deb/DEBIAN/postinst" "$deb/DEBIAN/prerm" "$deb/DEBIAN/postrm"
find "$deb" -newermt "$time" -exec touch -h -d "$time" {} +
SOURCE_DATE_EPOCH=$(date -d "$time" +%s) dpkg-deb --root-owner-group -Zgzip -z6 --build "$deb" "$out/$name.deb" >/dev/null
rm -rf "$deb"
echo "$out/$name.deb"
