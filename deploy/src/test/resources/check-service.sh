#!/bin/sh
# Runs in a machine that systemd has just booted, for PlatformsIT: follows docs/install.md from the package to its removal.
set -eux
exec >/check/log 2>&1
trap 'journalctl --no-pager -u morphogen-party' EXIT

await_serving() {
    until journalctl -q "_SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID morphogen-party)" | grep -q SERVING; do
        systemctl is-active --quiet morphogen-party
        sleep 1
    done
}

apt-get install -qq -y --no-install-recommends /check/morphogen-*.deb
test ! -e /usr/lib/morphogen/cache
install -g morphogen -m 640 /usr/share/doc/morphogen/examples/party.args /etc/morphogen/
echo '--folder /var/lib/morphogen/party --state /usr/share/doc/morphogen/examples/genesis.json --memory 2GiB' >/etc/morphogen/party.args
systemctl enable --now morphogen-party
await_serving
grep -q 'engine: native' /var/lib/morphogen/party/logs/node.log
sudo -u morphogen morphogen admin nodes | grep node-a
systemctl restart morphogen-party
await_serving
systemctl stop morphogen-party
test "$(systemctl show -P Result morphogen-party)" = success

apt-get remove -qq -y morphogen
test -f /etc/morphogen/party.args
test -d /var/lib/morphogen/party/node
trap - EXIT
echo all is well
