#!/bin/sh
# Runs the README's two commands as on a laptop: in a fresh clone below "My Äpps", as an ordinary user, with 127.0.0.1 as the
# only address. Needs root, and takes copies of root's caches of Maven and npm, since there is no network.
set -eu
cd "$(dirname -- "$0")/.."
summary=$PWD/target/summary.txt
laptop=$(mktemp -d)
mkdir -p target
trap 'cp target/summary.txt "$summary" || true; rm -rf "$laptop"' EXIT
git clone -q . "$laptop/My Äpps/morphogen"
cp -R "$HOME/.m2" "$HOME/.npm" "$laptop"
chown -R 1000:1000 "$laptop"
cd "$laptop/My Äpps/morphogen"
# shellcheck disable=SC2016 # the inner shell expands them
unshare --net --mount --pid --fork --kill-child --mount-proc sh -ec '
    ip link set lo up
    ip address replace 127.0.0.1/32 dev lo
    ip address delete 127.0.0.1/8 dev lo
    { cat /etc/passwd | grep -v :1000:; echo "user:x:1000:1000::$0:/bin/sh"; } >"$0/passwd"
    mount --bind "$0/passwd" /etc/passwd
    setpriv --reuid 1000 --regid 1000 --clear-groups env -i HOME="$0" PATH=/usr/local/bin:/usr/bin:/bin JAVA_HOME="$JAVA_HOME" \
        MAVEN_ARGS=-o npm_config_offline=true sh -ec "./morphogen demo; ./morphogen test"' "$laptop"
