// Precompiles that cost more than they get here. The wallet cases "call-precompiles-..." compare all of them with geth.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Hex } from '../src/hex.js';
import { callOnEmptyChain } from './empty-chain.js';

const CALLER: Hex = `0x${'c0'.repeat(20)}`;
const AMPLE_GAS = 5_000_000;
/** More than a precompile gets here, and less than any of the costly inputs below takes. */
const SCARCE_GAS = 1_110_000;

const digits = (number: number, bytes: number): string => number.toString(16).padStart(2 * bytes, '0');
const zeros = (bytes: number): string => '00'.repeat(bytes);
const lengths = (...sizes: number[]): string => sizes.map((size) => digits(size, 32)).join('');
const addressOf = (precompile: number): Hex => `0x${digits(precompile, 20)}`;

/** Has a contract call a precompile, and returns whether that succeeded. */
async function succeeds(precompile: number, input: string, gas: number): Promise<boolean> {
  const code = `0x365f5f375f5f365f61${digits(precompile, 2)}63${digits(gas, 4)}fa5f5260205ff3`;
  return BigInt(await callOnEmptyChain('osaka', { to: CALLER, data: `0x${input}` }, { [CALLER]: { code } })) === 1n;
}

for (const [name, precompile, input] of [
  ['RIPEMD-160', 3, zeros(320_000)],
  ['modexp', 5, lengths(1024, 8, 1024) + 'ff'.repeat(1032)],
  ['the pairing on BN254', 8, zeros(40 * 192)],
  ['BLAKE2', 9, digits(2_000_000, 4) + zeros(209)],
  ['the sum in G1', 0xc, zeros(200 * 160)],
  ['the sum in G2', 0xe, zeros(100 * 288)],
  ['the pairing on BLS12-381', 0xf, zeros(40 * 384)],
] as const) {
  test(`${name} aborts the call only if the call can pay for it`, async () => {
    assert.equal(await succeeds(precompile, input, SCARCE_GAS), false);
    await assert.rejects(succeeds(precompile, input, AMPLE_GAS), /a precompile gets at most 1100000 gas/);
  });
}

for (const [name, precompile, input] of [
  ['modexp with a base of 1,025 bytes', 5, lengths(1025, 1, 1)],
  ['a costly modexp with such a base', 5, lengths(1025, 8, 1) + 'ff'.repeat(1034)],
  ['a costly pairing on BN254 with a false point', 8, digits(1, 40 * 192)],
  ['a costly sum in G1 with a byte too many', 0xc, zeros(200 * 160 + 1)],
  ['a costly sum in G2 with a false point', 0xe, digits(1, 99 * 288 + 256) + zeros(32)],
  ['a costly pairing on BLS12-381 with a false point', 0xf, digits(1, 40 * 384)],
] as const) {
  test(`${name} fails alone`, async () => {
    assert.equal(await succeeds(precompile, input, AMPLE_GAS), false);
  });
}

test('a precompile that refuses its input has neither reverted nor run out of gas', async () => {
  const direct = (precompile: number, input: string): Promise<Hex> =>
    callOnEmptyChain('osaka', { to: addressOf(precompile), data: `0x${input}` });

  await assert.rejects(direct(5, lengths(1025, 1, 1)), { code: -32000, message: /exceeded 1024 bytes/ });
  await assert.rejects(direct(6, '01'.repeat(128)), { code: -32000, message: /invalid input/ });
});

test('beside cover traffic, a pairing is refused and a multiplication is not', async () => {
  const covered = (precompile: number, input: string): Promise<Hex> =>
    callOnEmptyChain('osaka', { to: addressOf(precompile), data: `0x${input}` }, {}, true);

  assert.equal(await covered(7, zeros(96)), `0x${zeros(64)}`);
  await assert.rejects(covered(8, zeros(192)), /with coverSeconds, a precompile gets at most 10000 gas/);
  await assert.rejects(covered(8, digits(1, 192)), /Use the gateway/);
});
