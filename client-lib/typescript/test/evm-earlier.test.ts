// A call that follows its sender's own transactions, as a swap follows its approval.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Evm, type EvmMethod } from '../src/wallet/evm/evm.js';
import { type Fields, quantity, word } from '../src/wallet/rpc/parameters.js';
import { addressOf, blockOf, RETURN_WORD, TokenChain, Wallet } from './token-chain.js';

const [from, to, other, checkpoints] = ['sender', 'allowance', 'other', 'checkpoints'].map(addressOf);
/** With data, adds that word to slot 0. Without, returns slot 0, or reverts if that is zero. */
const ALLOWANCE = `36601657` + `5f5480600e57` + `5f5ffd00` + `5b${RETURN_WORD}00` + `5b5f355f54015f55`;
/** Stores its data under the block's number, so a block's first call is the dear one. */
const CHECKPOINTS = '5f354355';
const FUNDS = { nonce: '0x5', balance: quantity(10n ** 18n), storageHash: word(0n) } as const;

/** A transaction as the wallet keeps it, with both kinds of fees. */
const approval = (nonce: number, amount: bigint, more: Fields = {}): Fields => ({
  from,
  to,
  nonce: quantity(nonce),
  input: word(amount),
  gas: '0x20000',
  gasPrice: '0x1',
  maxFeePerGas: '0x1',
  maxPriorityFeePerGas: '0x0',
  ...more,
});

async function ask(method: EvmMethod, parameters: unknown[], earlier: Fields[], allowed = 0n) {
  const chain = new TokenChain();
  chain.put(to, ALLOWANCE, { [word(0n)]: word(allowed) });
  chain.put(other, ALLOWANCE);
  chain.put(checkpoints, CHECKPOINTS, { [word(1n)]: word(1n) });
  chain.put(from, '');
  const sender = { [from]: { ...FUNDS, codeHash: chain.codeHashOf(from)! } };
  const wallet = Object.assign(new Wallet(chain, { accounts: 8, slots: 8, codes: 8 }, sender), { earlier });
  const evm = new Evm({ chainId: 1, fork: 'osaka', now: () => 0 });
  const result = await evm.answer(method, parameters, blockOf(1), wallet).catch(({ message }) => message);
  return { result, read: wallet.lastRead };
}

const pending = async (earlier: Fields[], call: Fields = {}, overrides?: Fields) =>
  (await ask('eth_call', [{ from, to, ...call }, 'pending', overrides], earlier)).result;

test('a pending call runs after the transactions that continue the nonce', async () => {
  assert.equal(await pending([]), 'execution reverted');
  assert.equal(await pending([approval(4, 1n), approval(5, 2n), approval(6, 4n), approval(8, 8n)]), word(6n));
});

test("it skips the transaction that the request's nonce replaces, and later ones", async () => {
  const earlier = [approval(5, 1n), approval(6, 2n), approval(7, 4n)];

  assert.equal(await pending(earlier, { nonce: '0x6' }), word(1n));
  assert.equal(await pending(earlier, { nonce: '0x5' }), 'execution reverted');
});

test('a transaction that fails uses its nonce, and one that cannot be paid ends the row', async () => {
  const [outOfGas, tooDear] = [{ gas: '0x5400' }, { value: quantity(10n ** 19n) }];

  assert.equal(await pending([approval(5, 1n, outOfGas), approval(6, 2n)]), word(2n));
  assert.equal(await pending([approval(5, 1n), approval(6, 2n, tooDear), approval(7, 4n)]), word(1n));
});

test('overrides apply after those transactions', async () => {
  assert.equal(await pending([approval(5, 1n)], {}, { [to]: { stateDiff: { [word(0n)]: word(9n) } } }), word(9n));
});

test('an estimate at latest that reverts is that after the transactions', async () => {
  const mined = await ask('eth_estimateGas', [{ from, to }], [], 1n);

  assert.match(String(mined.result), /^0x/);
  assert.equal((await ask('eth_estimateGas', [{ from, to }], [approval(5, 1n)])).result, mined.result);
  assert.equal((await ask('eth_estimateGas', [{ from, to }], [approval(5, 0n)])).result, 'execution reverted');
});

test('an estimate at latest stays as it is if the transactions make it cheaper', async () => {
  const approve = [{ from, to, data: word(1n) }, 'latest'];
  const alone = await ask('eth_estimateGas', approve, []);

  assert.equal((await ask('eth_estimateGas', approve, [approval(5, 1n)])).result, alone.result);
  assert.notEqual((await ask('eth_estimateGas', [approve[0], 'pending'], [approval(5, 1n)])).result, alone.result);
});

test('what an estimate reads does not depend on a revert', async () => {
  const earlier = [approval(5, 1n, { to: other })];
  const reverts = await ask('eth_estimateGas', [{ from, to }], earlier, 0n);
  const succeeds = await ask('eth_estimateGas', [{ from, to }], earlier, 1n);

  assert.notEqual(reverts.result, succeeds.result);
  assert.ok(succeeds.read.includes(other + word(0n)));
  assert.deepEqual(new Set(reverts.read), new Set(succeeds.read));
});

test('an estimate at latest grows if the transactions make it dearer', async () => {
  const reset = approval(5, 2n ** 256n - 1n);
  const approve = [{ from, to, data: word(7n), gasPrice: '0x7' }];
  const [before, after] = [await ask('eth_estimateGas', approve, [], 1n), await ask('eth_estimateGas', approve, [])];

  assert.ok(Number(after.result) > Number(before.result));
  assert.equal((await ask('eth_estimateGas', approve, [reset], 1n)).result, after.result);
});

test('an estimate pays for a new checkpoint, whichever block has the last one', async () => {
  const gasAt = async (block: string, earlier: Fields[]) =>
    Number((await ask('eth_estimateGas', [{ from, to: checkpoints, data: word(7n) }, block], earlier)).result);
  const first = approval(5, 2n, { to: checkpoints });
  const dear = await gasAt('pending', []);

  assert.ok(dear > (await gasAt('latest', [])) + 15_000);
  assert.deepEqual([await gasAt('pending', [first]), await gasAt('latest', [first])], [dear, dear]);
});

test('an estimate fails if its second run meets a limit, instead of giving the low first result', async () => {
  // Once slot 0 is set, it runs BLAKE2 for two million rounds.
  const code = '0x5f54600657005b6220000060e01b5f525f5f60d55f60095afa';
  const request = [{ from, to }, 'latest', { [to]: { code } }];

  assert.match(String((await ask('eth_estimateGas', request, [])).result), /^0x/);
  assert.match(String((await ask('eth_estimateGas', request, [approval(5, 1n)])).result), /precompile/);
});
