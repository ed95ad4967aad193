import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { ChainConfig } from '../../src/consensus/chain-config.js';
import { readBootstrap, readUpdate } from '../../src/consensus/messages.js';
import { toHex } from '../../src/consensus/ssz.js';
import { Verifier } from '../../src/consensus/verifier.js';

export const VECTORS = '../../proto/src/test/resources/vectors/light-client';
/** The id of no built-in chain. */
export const TEST_CHAIN = 1337;
/** These say nothing that is signed or proven. The stories cover the rules for a signature's slot. */
const UNSIGNED = ['signature_slot', 'expected'];

export function readGzip(file: string): any {
  return JSON.parse(gunzipSync(readFileSync(file)).toString());
}

/** Returns the config for a file's `chain`. */
export function configOf({ genesisRoot, seats, periodSlots, forks }: any): ChainConfig {
  const slotsPerEpoch = seats === 32 ? 8 : 32;
  const keys = forks.flatMap(([name, slot, version]: [string, number, string]) => [
    [`${name.toUpperCase()}_FORK_EPOCH`, slot / slotsPerEpoch],
    [`${name.toUpperCase()}_FORK_VERSION`, version],
  ]);
  return ChainConfig.of(TEST_CHAIN, {
    GENESIS_VALIDATORS_ROOT: genesisRoot,
    GENESIS_TIME: 0,
    SLOTS_PER_EPOCH: slotsPerEpoch,
    EPOCHS_PER_SYNC_COMMITTEE_PERIOD: periodSlots / slotsPerEpoch,
    SYNC_COMMITTEE_SIZE: seats,
    ...Object.fromEntries(keys),
  });
}

/**
 * Follows a file's updates. Before each message, it requires that copies with one changed value are refused. Returns
 * the execution block that is newest after each update, and the number of refused copies.
 *
 * @param stride only one in this many values is changed
 */
export async function followAndDamage(
  { bootstrap, updates, checkpoint: given }: any,
  config: ChainConfig,
  stride: number,
): Promise<{ heads: string[]; refused: number }> {
  const checkpoint = given ?? toHex(readBootstrap(bootstrap, config).header.root);
  const start = (json: unknown) => new Verifier(config, checkpoint, readBootstrap(json, config), Infinity);
  let refused = await requireRefused(bootstrap, stride, start);
  const verifier = start(bootstrap);
  const accept = (json: unknown) => verifier.accept(readUpdate(json, config), Infinity);
  const heads = [];
  for (const update of updates) {
    const before = [verifier.heads, verifier.finalized, verifier.knownPeriod];
    refused += await requireRefused(update, stride, accept);
    assert.deepEqual([verifier.heads, verifier.finalized, verifier.knownPeriod], before);
    await accept(update);
    heads.push(toHex(verifier.newest.executionHash));
  }
  return { heads, refused };
}

async function requireRefused(message: any, stride: number, take: (json: unknown) => unknown): Promise<number> {
  const hasCommittee = message.next_sync_committee_branch?.some((node: string) => BigInt(node) !== 0n);
  const paths = pathsOf(message)
    .filter(([first]) => !UNSIGNED.includes(first) && (first !== 'next_sync_committee' || hasCommittee))
    .filter((_, i) => i % stride === 0);
  for (const path of paths) {
    const copy = structuredClone(message);
    const parent = path.slice(0, -1).reduce((node, name) => node[name], copy);
    parent[path.at(-1)!] = changed(parent[path.at(-1)!]);
    await assert.rejects(async () => take(copy), { code: 'INVALID_UPDATE' }, path.join('.'));
  }
  return paths.length;
}

function pathsOf(json: unknown): string[][] {
  return typeof json === 'object'
    ? Object.entries(json!).flatMap(([name, member]) => pathsOf(member).map((path) => [name, ...path]))
    : [[]];
}

/** Flips the last bit of a number or of bytes, and lengthens empty bytes. */
function changed(text: string): string {
  return text === '0x' ? '0x00' : text.slice(0, -1) + (Number.parseInt(text.at(-1)!, 16) ^ 1).toString(16);
}
