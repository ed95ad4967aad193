// The wallet case "call-halts" compares such programs with geth.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { callOnEmptyChain } from './empty-chain.js';

const REVERTS_WITH_EF = '60ef5f5360015ffd';
/** Creates a contract with that code, and returns the size of its revert data. */
const FACTORY = `0x67${REVERTS_WITH_EF}5f52600860185ff03d5f5260205ff3`;

for (const fork of ['osaka', 'amsterdam'] as const) {
  test(`on ${fork}, a creation's revert data may begin with 0xef, and its code may not`, async () => {
    await assert.rejects(callOnEmptyChain(fork, { data: `0x${REVERTS_WITH_EF}` }), { code: 3, data: '0xef' });
    assert.equal(BigInt(await callOnEmptyChain(fork, { data: FACTORY })), 1n);
    await assert.rejects(callOnEmptyChain(fork, { data: '0x60ef5f5360015ff3' }), /must not begin with 0xef/);
  });
}
