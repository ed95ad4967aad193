// The rules that state-gas.ts adds to the library. The figures are what geth v1.17.11 returns.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEVM } from '@ethereumjs/evm';
import { bytesToBigInt, createAccount, createAddressFromString, hexToBytes } from '@ethereumjs/util';
import type { Hex } from '../src/hex.js';
import { rulesOf } from '../src/wallet/evm/engine.js';
import { quantity } from '../src/wallet/rpc/parameters.js';
import { callOnEmptyChain } from './empty-chain.js';

interface Program {
  readonly rule: string;
  /** Returns the gas that the step under test has taken. */
  readonly code: Hex;
  readonly gas: bigint;
  readonly nonce: bigint;
  readonly atGeth: bigint;
}

const CONTRACT: Hex = `0x${'c0'.repeat(20)}`;
const measured = (step: string): string => `5a${step}505a90035f5260205ff3`;
/** Pays for a creation, but not for its account. */
const LITTLE_GAS = 100_000n;

const PROGRAMS: readonly Program[] = [
  {
    rule: 'gas that has paid for a slot comes back when a frame below frees the slot',
    // Without input it fills slot 0 and calls itself with input, which empties the slot.
    code: `0x36601b57${measured('60015f555f5f60015f305af4')}5b5f5f55`,
    gas: 1_000_000n,
    nonce: 1n,
    atGeth: 12_345n,
  },
  {
    rule: 'a CREATE without the funds is not charged for an account',
    code: `0x${measured('5f5f6001f0')}`,
    gas: LITTLE_GAS,
    nonce: 1n,
    atGeth: 12_011n,
  },
  {
    rule: 'a CREATE2 without the funds is not charged for an account',
    code: `0x${measured('5f5f5f6001f5')}`,
    gas: LITTLE_GAS,
    nonce: 1n,
    atGeth: 12_013n,
  },
  {
    rule: 'a CREATE at the highest nonce is not charged for an account',
    code: `0x${measured('5f5f5ff0')}`,
    gas: LITTLE_GAS,
    nonce: 2n ** 64n - 1n,
    atGeth: 12_010n,
  },
];

/** Pays for its account, so none of the rules applies. */
const PLAIN: Program = { rule: '', code: `0x${measured('5f5f5ff0')}`, gas: 1_000_000n, nonce: 1n, atGeth: 195_610n };

async function here({ code, gas, nonce }: Program): Promise<bigint> {
  const overrides = { [CONTRACT]: { code, nonce: quantity(nonce) } };
  return BigInt(await callOnEmptyChain('amsterdam', { to: CONTRACT, gas: quantity(gas) }, overrides));
}

/** Returns 0 if the program runs out of gas. */
async function inTheLibraryAlone({ code, gas, nonce }: Program): Promise<bigint> {
  const evm = await createEVM({ common: rulesOf('amsterdam', 1) });
  const to = createAddressFromString(CONTRACT);
  await evm.stateManager.putAccount(to, createAccount({ nonce }));
  await evm.stateManager.putCode(to, hexToBytes(code));
  evm.journal.addAlwaysWarmAddress(CONTRACT);
  return bytesToBigInt((await evm.runCall({ to, gasLimit: gas })).execResult.returnValue);
}

for (const program of PROGRAMS) {
  test(program.rule, async () => {
    assert.equal(await here(program), program.atGeth);
    assert.notEqual(
      await inTheLibraryAlone(program),
      program.atGeth,
      'The library has this rule now, so it is applied twice. Remove it from state-gas.ts.',
    );
  });
}

test('a creation that begins pays for its account, with the rules and without', async () => {
  assert.deepEqual([await here(PLAIN), await inTheLibraryAlone(PLAIN)], [PLAIN.atGeth, PLAIN.atGeth]);
});
