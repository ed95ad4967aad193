// The long tier's vectors of the light client. MORPHOGEN_TEST_DATA names the folder with the public test sets.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { ChainConfig } from '../src/consensus/chain-config.js';
import type { Header } from '../src/consensus/header.js';
import { readBootstrap, readUpdate } from '../src/consensus/messages.js';
import { toHex } from '../src/consensus/ssz.js';
import { Verifier } from '../src/consensus/verifier.js';
import { configOf, followAndDamage, readGzip, TEST_CHAIN, VECTORS } from './light-client/vectors.js';
import { CONSENSUS } from './party/consensus.js';
import { publicSet } from './public-sets.js';

const { folder: FOLDER, skip } = publicSet('light-client');

test('from Fulu to Gloas, every change to a signed or proven value is refused', async (t) => {
  const file = readGzip(`${VECTORS}/fulu-to-gloas.json.gz`);
  const { heads, refused } = await followAndDamage(file, configOf(file.chain), 1);

  t.diagnostic(`${refused} changes refused`);
  assert.deepEqual(
    heads,
    file.updates.map(({ expected }: any) => expected),
  );
});

test("mainnet's real updates pass with the built-in config, and every change is refused", { skip }, async (t) => {
  const file = readGzip(`${FOLDER}/mainnet-capella.json.gz`);
  const { heads, refused } = await followAndDamage(file, ChainConfig.of(1), 1);

  t.diagnostic(`${refused} changes refused`);
  // The first update is older than the bootstrap, and only names the next committee.
  const [, ...newer] = file.updates.map(({ attested_header }: any) => attested_header.execution.block_hash);
  assert.deepEqual(heads, [file.bootstrap.header.execution.block_hash, ...newer]);
});

test("the specification's cases lead to their expected headers", { skip }, async (t) => {
  const converter = [`${CONSENSUS}/consensus/official-cases.mjs`, `${FOLDER}/sync`];
  const cases = JSON.parse(execFileSync(process.execPath, converter, { encoding: 'utf8', maxBuffer: 64 << 20 }));
  const shown = ({ slot, root }: Header) => ({ slot, root: toHex(root) });

  assert.ok(cases.length > 0);
  for (const { name, config: keys, checkpoint, bootstrap, steps } of cases) {
    const config = ChainConfig.of(TEST_CHAIN, keys);
    const verifier = new Verifier(config, checkpoint, readBootstrap(bootstrap, config), Infinity);
    assert.ok(steps.length > 0, name);
    for (const { currentSlot, update, finalized, optimistic } of steps) {
      await verifier.accept(readUpdate(update, config), currentSlot);
      assert.deepEqual([name, shown(verifier.finalized), shown(verifier.newest)], [name, finalized, optimistic]);
    }
    t.diagnostic(`${name}: ${steps.length} steps`);
  }
});
