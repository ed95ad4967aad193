#!/bin/sh
# Unpacks this machine's standalone archive into a path with a space, and starts its gateway twice. Needs no parties, so
# it also runs in Git Bash on Windows.
#
#   check-wallet.sh [FOLDER]    where the archive is, and where it is unpacked
set -eu
cd "${1:-$(dirname -- "$0")/../deploy/target/release/wallet}"
rm -rf 'Our Äpps'
mkdir 'Our Äpps'
cd 'Our Äpps'
for archive in ../*-linux-*.tar.gz ../*-macos-*.tar.gz ../*-windows-*.zip; do
    case $archive in
        *\**) ;;
        *.zip) unzip -q "$archive" ;;
        *) tar -xzf "$archive" ;;
    esac
done
set -- ./*/bin/morphogen*
"$1" settings client | grep -q party0

for start in 1 2; do
    "$1" gateway 127.0.0.1:7400 127.0.0.1:7420 --listen 127.0.0.1:0 --secret-url --folder data >"$start.log" 2>&1 &
    until grep -qs 'chain is unknown' "$start.log" || ! kill -0 $!; do sleep 1; done
    sleep 1
    # Git Bash's kill would end cmd.exe alone.
    if [ -f "/proc/$!/winpid" ]; then taskkill //F //T //PID "$(cat "/proc/$!/winpid")"; else kill $!; fi
    wait || true
    cat "$start.log"
    if grep -q 'will fail' "$start.log"; then exit 1; fi
done
secret=$(grep 'RPC URL' 1.log | cut -d / -f 4)
[ -n "$secret" ]
grep -qF -- "$secret" 2.log
echo "The archive works."
