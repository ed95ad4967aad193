// A run passes checks that fail on a guess, to find what lies behind them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Hex } from '../src/hex.js';
import { Evm, type EvmMethod } from '../src/wallet/evm/evm.js';
import { onlyFails } from '../src/wallet/evm/failing-branch.js';
import { CODE_OF, type Leaf } from '../src/wallet/evm/leaves.js';
import { word } from '../src/wallet/rpc/parameters.js';
import { addressOf, blockOf, HOLDER, RETURN_WORD, TokenChain, Wallet, wordOf } from './token-chain.js';

const SHAPE = { accounts: 8, slots: 8, codes: 2 };
const BLOCK = blockOf(5);
const CONTRACT = addressOf('contract');
const PAYEE = addressOf('payee');
/** Reverts with the word 7 if the top of the stack is zero. It may stand anywhere in the code. */
const REQUIRE = '58600d0157' + '60075f5260205ffd' + '5b';
/** Moves the caller's whole balance, which must not be zero, to the first argument. */
const TRANSFER = `335480${REQUIRE}600435540160043555` + '5f3355';
const CALL = { from: HOLDER, to: CONTRACT, data: `0xa9059cbb${wordOf(PAYEE).slice(2)}` };

const newEvm = (): Evm => new Evm({ chainId: 1, now: () => 0 });
const slot = (number: bigint, of = CONTRACT): Leaf => of + word(number);
const staticCall = (to: Hex): string => `60205f5f5f73${to.slice(2)}5afa50`;

/** Calls the contract when the sender, and these contracts' accounts and code, are known. */
async function run(chain: TokenChain, known: Hex[] = [], method: EvmMethod = 'eth_call') {
  const first = await chain.read([HOLDER, CONTRACT, ...known].flatMap((one) => [one, CODE_OF + one]));
  const wallet = new Wallet(chain, SHAPE, first);
  const outcome: any = await newEvm()
    .answer(method, [CALL], BLOCK, wallet)
    .catch((error: unknown) => error);
  return { outcome, wallet };
}

function chainWith(code: string, slots: Record<Hex, Hex> = {}): TokenChain {
  const chain = new TokenChain();
  chain.put(CONTRACT, code, slots);
  return chain;
}

test("the estimate of a listed token's transfer names both balances in its first run, and takes one wave", async () => {
  const [evm, chain] = [newEvm(), chainWith(TRANSFER, { [wordOf(HOLDER)]: word(5n) })];
  const wallet = new Wallet(chain, SHAPE, await chain.listed(await evm.warmUp([CONTRACT], BLOCK, chain.read)));
  const leaves = [HOLDER, CONTRACT + wordOf(HOLDER), CONTRACT + wordOf(PAYEE)];
  const knowing = new Wallet(chain, SHAPE, await chain.read([CONTRACT, CODE_OF + CONTRACT, ...leaves]));

  const gas = await evm.answer('eth_estimateGas', [CALL], BLOCK, wallet);

  assert.deepEqual(wallet.asked, [{ lacks: leaves, needed: 2 }]);
  assert.equal(wallet.waves, 1);
  assert.equal(gas, await newEvm().answer('eth_estimateGas', [CALL], BLOCK, knowing));
});

for (const method of ['eth_call', 'eth_estimateGas'] as const) {
  test(`${method} gives the real revert, although a run was forced past it`, async () => {
    const { outcome, wallet } = await run(chainWith(TRANSFER), [], method);

    assert.deepEqual([outcome.code, outcome.message, outcome.data], [3, 'execution reverted', word(7n)]);
    assert.ok(wallet.asked[0].lacks.includes(CONTRACT + wordOf(PAYEE)));
    assert.ok(!wallet.lastRead.includes(CONTRACT + wordOf(PAYEE)));
  });
}

test('a jump that leads to a failure is left out too', async () => {
  const { wallet } = await run(chainWith('60105415600b57' + '60115400' + '5bfe'));

  assert.deepEqual(wallet.asked, [{ lacks: [slot(16n), slot(17n)], needed: 1 }]);
});

test('a loop around a failing check stops after 64 forced jumps', async () => {
  // Each turn reads the balance of the next address.
  const { wallet } = await run(chainWith(`611000` + `5b601054${REQUIRE}803150600101600356`));

  assert.equal(wallet.asked[0].lacks.length, 1 + 64);
});

test('a frame ends soon if a forced jump leads it into a long loop', async () => {
  // It counts a slot down in 16 bits, so a guessed zero takes 65,536 turns.
  const chain = chainWith(`60105480${REQUIRE}` + '5b6001900361ffff1680601257' + '601154', { [word(16n)]: word(3n) });
  const { outcome, wallet } = await run(chain);

  assert.equal(outcome, '0x');
  assert.deepEqual(wallet.asked, [
    { lacks: [slot(16n)], needed: 1 },
    { lacks: [slot(17n)], needed: 1 },
  ]);
});

test('a call waits for nothing that a frame or its subcalls read after a forced jump', async () => {
  const oracle = addressOf('oracle');
  // The request names the payee, so the call would otherwise wait for its leaves in spite of a guessed result.
  const chain = chainWith(`${staticCall(oracle)}5f51${REQUIRE}${staticCall(PAYEE)}601254`);
  chain.put(oracle, `601054${RETURN_WORD}`);
  chain.put(PAYEE, `601154${RETURN_WORD}`);

  assert.deepEqual((await run(chain, [oracle, PAYEE])).wallet.asked, [
    { lacks: [slot(16n, oracle), slot(17n, PAYEE), slot(18n)], needed: 1 },
  ]);
  assert.deepEqual((await run(chain, [oracle])).wallet.asked, [
    { lacks: [slot(16n, oracle), PAYEE, CODE_OF + PAYEE, slot(18n)], needed: 1 },
  ]);
});

test('a frame that depends on no guess forces nothing, although its run lacks a leaf', async () => {
  const { wallet } = await run(chainWith(`73${PAYEE.slice(2)}31505f${REQUIRE}601054`));

  assert.deepEqual(wallet.asked, [{ lacks: [PAYEE], needed: 1 }]);
});

test('a warm-up reads nothing behind a check that fails', async () => {
  const chain = chainWith(`601054${REQUIRE}601154`);
  const asked: (readonly Leaf[])[] = [];

  await newEvm().warmUp([CONTRACT], BLOCK, (lacks) => (asked.push(lacks), chain.read(lacks)));

  assert.deepEqual(asked, [[CONTRACT, CODE_OF + CONTRACT], [slot(16n)]]);
});

test('a side only fails if a short, straight walk shows it', () => {
  const fails = (code: string): boolean => onlyFails(Buffer.from(code, 'hex'), 0);
  const failing = ['fd', 'fe', '62461bcd', `7f08c379a0${'00'.repeat(28)}`, '600456005bfd', `${'5b'.repeat(47)}fd`];
  const stopped = ['00', '54', '56', '57', 'f0', 'f1', 'f3', 'fa', 'ff', '5b'.repeat(48)].map((code) => `${code}fd`);
  const others = ['', '60fd', '7ffd', '5b600056', '60ff56fd', ...stopped];

  assert.deepEqual([...failing, ...others].filter(fails), failing);
});

test('a forced run that exceeds the memory budget does not end the call', async () => {
  // Behind the check, it writes to memory at 1 MiB.
  const [evm, chain] = [newEvm(), chainWith(`601054${REQUIRE}5f6210000052`)];
  evm['budget'].freeBytes = 1 << 20;
  const wallet = new Wallet(chain, SHAPE, await chain.read([HOLDER, CONTRACT, CODE_OF + CONTRACT]));

  await assert.rejects(evm.answer('eth_call', [CALL], BLOCK, wallet), { code: 3 });
  assert.equal(evm['budget'].freeBytes, 1 << 20);
});
