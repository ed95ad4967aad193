// What the estimate of a transaction waits for.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Evm, type EvmMethod } from '../src/wallet/evm/evm.js';
import { CODE_OF, type Leaf } from '../src/wallet/evm/leaves.js';
import { word } from '../src/wallet/rpc/parameters.js';
import { addressOf, blockOf, HOLDER, TokenChain, Wallet, wordOf } from './token-chain.js';

const [ROUTER, KNOWN, POOL] = ['router', 'known', 'pool'].map(addressOf);
const OTHERS = Array.from({ length: 9 }, (_, i) => addressOf(`other ${i}`));
const ARGUMENTS = [KNOWN, POOL, ...OTHERS].map((one) => wordOf(one).slice(2)).join('');
const SLOT = word(16n);

const withCode = (...addresses: Leaf[]): Leaf[] => addresses.flatMap((one) => [one, CODE_OF + one]);

/** The router calls a contract whose code is known, and then the pool. Each of those reads a slot. */
async function walletAfter(method: EvmMethod, data: string): Promise<Wallet> {
  const chain = new TokenChain();
  chain.put(ROUTER, [KNOWN, POOL].map((to) => `5f5f5f5f73${to.slice(2)}5afa50`).join(''));
  chain.put(KNOWN, '601054');
  chain.put(POOL, '60105400');
  const first = await chain.read(withCode(HOLDER, ROUTER, KNOWN));
  const wallet = new Wallet(chain, { accounts: 16, slots: 32, codes: 8 }, first);
  await new Evm({ chainId: 1, now: () => 0 }).answer(method, [{ from: HOLDER, to: ROUTER, data }], blockOf(5), wallet);
  return wallet;
}

test('an estimate waits for code alone, and prefetches no address of its data', async () => {
  const { asked } = await walletAfter('eth_estimateGas', `0x12345678${ARGUMENTS}`);

  assert.deepEqual(asked, [
    { lacks: [...withCode(POOL), KNOWN + SLOT], needed: 2 },
    { lacks: [POOL + SLOT], needed: 1 },
  ]);
});

test("a call, a token's transfer and an estimate with long data wait for slots too", async () => {
  for (const { asked } of [
    await walletAfter('eth_call', `0x12345678${ARGUMENTS}`),
    await walletAfter('eth_estimateGas', `0xa9059cbb${ARGUMENTS}`),
    await walletAfter('eth_estimateGas', `0x12345678${ARGUMENTS.repeat(6)}`),
  ]) {
    assert.deepEqual(asked[0], { lacks: [KNOWN + SLOT, ...withCode(POOL)], needed: 3 });
  }
});
