#!/bin/sh
# Tests the linters on a small copy of the repository: it passes as it is, and with one fault of each kind it fails and
# names them all. Run ./morphogen lint first, which installs the tools.
set -eu
cd "$(dirname -- "$0")/../.."
root=$PWD
client='client-lib/typescript'
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT

for folder in .ci/lint $client; do
    # As in npm.sh, which must install nothing in the copy: npm would empty the folder behind the link.
    installed=$folder/node_modules/.package-lock.json
    if [ ! -f "$installed" ] || [ -n "$(find "$folder/package-lock.json" -newer "$installed")" ]; then
        echo "Run ./morphogen lint first." >&2
        exit 1
    fi
    mkdir -p "$copy/$folder"
    # With their times, so that run.sh installs nothing.
    find "$folder" -maxdepth 1 -type f -exec cp -p {} "$copy/$folder" \;
    ln -s "$root/$folder/node_modules" "$copy/$folder"
done
cp .ci/npm.sh "$copy/.ci"
cd "$copy"
rm $client/README.md
git init -q

# plant FILE LINE...
plant() {
    file=$1
    shift
    mkdir -p "$(dirname "$file")"
    printf '%s\n' "$@" >"$file"
}

fail() {
    cat report
    echo "FAILED: $1" >&2
    exit 1
}

# reported PATTERN: a line of the report matches.
reported() {
    grep -Eq -- "$1" report || fail "the report lacks $1"
}

plant .gitignore report ignored/
plant .ci/lint/exempt.txt old.sh old.mjs c/old.c
plant old.sh '#!/bin/sh' 'cd nowhere'
plant old.mjs 'debugger' '// so many at hand' "const MOST_KEYS = 1"
plant c/old.c 'int old(int unused) { return 0; }'
plant ignored/script.sh '#!/bin/sh' 'cd nowhere'
plant java/Sound.java "enum Sound { AT_MOST, ALMOST, MOSTLY }"
plant java/Words.java '// atMost, atMostBytes, mostly, that handles, thatHand, also many, ALSO_MANY, at handover'
plant java/Public.java '// mostSigBits'
plant $client/src/sound.ts 'export const sound = 1;'
plant $client/test/sound.test.ts "import { test } from 'node:test';" '' "test('nothing', () => {});"
cp "$root/$client/test/tsconfig.json" $client/test
plant README.md '# Top' '' '[page](docs/page.md#a-heading), [elsewhere](https://example.org/none)'
plant docs/page.md '# A heading' '' '[here](#a-heading)'
git add .
sh .ci/lint/run.sh >report 2>&1 || fail "faults in exempt or ignored files fail the command"

# These stay untracked.
plant $client/src/floating.ts 'async function work(): Promise<void> {}' 'work();' 'export {};'
plant $client/src/mistyped.ts "export const count: number = 'one';"
plant $client/test/unformatted.test.ts 'export const  spaced = 1;'
plant tools/loose.ts "export const count: number = 'one';"
plant tools/mistyped.mjs "export const count = Math.abs('one');"
plant tools/test/undefined.mjs 'console.log(misspelt);'
plant tools/test/floating.mjs 'async function work() {}' 'work();'
plant tools/extension.sh '# shellcheck shell=sh' 'cd nowhere'
plant tools/shebang '#!/usr/bin/env bash' 'cd nowhere'
plant c/warning.c 'int warning(int unused) { return 0; }'
plant c/warning.cpp 'int warning(int unused) { return 0; }'
plant c/warning.h 'int header(int unused) { return 0; }'
plant c/old.c '#include "warning.h"'
plant java/Limit.java "class Limit { static final int MOST = 1; }"
plant $client/src/limit.ts "export const MOST_KEYS = 1;"
plant tools/limit.mjs "export const MOST_KEYS = 1;"
plant tools/limit '#!/bin/sh' "export MOST_KEYS=1"
plant c/limit.c "const int MOST_KEYS = 1;"
plant java/Paraphrases.java '/** So many blocks are at' ' * hand. */' 'int isAtHand;' 'int WORLD_TRIE_ROOT;' \
    'int startPatienceMillis;' 'int mostBytes;' 'int mostSigBitsSeen;'
plant proto/words.proto '// of the world' '// tries' 'uint32 most_bytes = 1;'
plant docs/words.md 'It waits for so' 'many blocks.'
plant $client/src/hen.ts "import type { Egg } from './egg.js';" 'export type Hen = { egg: Egg };'
plant $client/src/egg.ts "import type { Hen } from './hen.js';" 'export type Egg = { hen: Hen };'
plant $client/src/ping.ts "import { pong } from './pong.js';" 'export const ping = (): void => pong();'
plant $client/src/pong.ts "import { ping } from './ping.js';" 'export const pong = (): void => ping();'
plant .github/workflows/empty.yml 'on: push'
plant docs/faults.md '[a](gone.md)' '[b](page.md#no-heading)' '[c](../README.md)'
echo moved.sh >>.ci/lint/exempt.txt
if sh .ci/lint/run.sh >report 2>&1; then
    fail "planted faults pass"
fi
reported 'src/floating\.ts:2:.*no-floating-promises'
reported 'src/mistyped\.ts\(1,.*TS2322'
reported 'warn.*test/unformatted\.test\.ts'
reported 'tools/loose\.ts\(1,.*TS2322'
reported 'tools/mistyped\.mjs\(1,.*TS2345'
reported 'test/undefined\.mjs:1:.*no-undef'
reported 'test/floating\.mjs:2:.*no-floating-promises'
reported 'extension\.sh:2:.*SC2164'
reported 'shebang:2:.*SC2164'
reported 'warning\.c:1:.*unused-parameter'
reported 'warning\.cpp:1:.*unused-parameter'
reported 'warning\.h:1:.*unused-parameter'
reported 'Limit\.java:1:.*MAX_'
reported 'limit\.ts:1:.*MAX_'
reported 'limit\.mjs:1:.*MAX_'
reported 'tools/limit:2:.*MAX_'
reported 'limit\.c:1:.*MAX_'
reported 'Paraphrases\.java:1: So many:.*the number of'
reported 'Paraphrases\.java:1: at hand:.*cached'
reported 'Paraphrases\.java:3: AtHand:.*cached'
reported 'Paraphrases\.java:4: WORLD_TRIE:.*state trie'
reported 'Paraphrases\.java:5: Patience:.*timeout'
reported 'Paraphrases\.java:6: mostBytes:.*max'
reported 'Paraphrases\.java:7: mostSigBitsSeen:'
reported 'words\.proto:1: world tries:'
reported 'words\.proto:3: most_bytes:'
reported 'words\.md:1: so many:'
reported 'hen\.ts:1:.*no-cycle'
reported 'ping\.ts:1:.*no-cycle'
reported 'gone\.md.*missing-file'
reported 'no-heading.*missing-heading-in-file'
reported 'README\.md. leaves docs/'
reported 'empty\.yml:1:.*jobs'
reported 'moved\.sh names no file'
reported '^lint: faults found by exemptions, names, oxlint, prettier, links, types, shellcheck, actionlint, compiler$'
echo "lint: every planted fault is reported"
