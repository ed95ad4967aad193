// How often a call over many tokens runs, and how many waves it takes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Hex } from '../src/hex.js';
import { Evm } from '../src/wallet/evm/evm.js';
import { word } from '../src/wallet/rpc/parameters.js';
import { slotOf } from '../src/wallet/state/leaf.js';
import {
  addressOf,
  blockOf,
  CHECKER,
  checkOf,
  HOLDER,
  RETURN_WORD,
  TokenChain,
  Wallet,
  wordOf,
} from './token-chain.js';
import { slowTest } from './slow.js';

const PORTFOLIO = { accounts: 16, slots: 256, codes: 0 };
const WITH_CODE = { accounts: 16, slots: 32, codes: 8 };
const BLOCK = blockOf(5);

const newEvm = (): Evm => new Evm({ chainId: 1, now: () => 0 });
const sum = async (evm: Evm, tokens: readonly Hex[], wallet: Wallet): Promise<number> =>
  Number(await evm.answer('eth_call', checkOf(tokens), BLOCK, wallet));

test('listed tokens take two runs, of which the first needs all their slots', async () => {
  const [evm, chain] = [newEvm(), new TokenChain()];
  const tokens = chain.tokens(300);
  const wallet = new Wallet(
    chain,
    PORTFOLIO,
    await chain.listed(await evm.warmUp([CHECKER, ...tokens], BLOCK, chain.read)),
  );

  assert.equal(await sum(evm, tokens, wallet), 300);
  const [{ lacks, needed }, ...later] = wallet.asked;
  assert.deepEqual(
    lacks.filter(slotOf),
    tokens.map((token) => token + wordOf(HOLDER)),
  );
  assert.deepEqual([needed, later, wallet.waves], [lacks.length, [], 2]);
});

test('so does a deployless lens, which need not wait for the account that it creates', async () => {
  const [evm, chain] = [newEvm(), new TokenChain()];
  const tokens = chain.tokens(3);
  const wallet = new Wallet(chain, PORTFOLIO, await chain.listed(await evm.warmUp(tokens, BLOCK, chain.read)));
  const calls = tokens.map((token) => `5f5f60245f73${token.slice(2)}5afa50`).join('');
  const data = `0x6370a0823160e01b5f5273${HOLDER.slice(2)}600452${calls}00`;

  assert.equal(await evm.answer('eth_call', [{ data }], BLOCK, wallet), '0x');
  assert.deepEqual(
    wallet.asked.map(({ lacks }) => lacks.filter(slotOf)),
    [tokens.map((token) => token + wordOf(HOLDER))],
  );
});

slowTest('of tokens that are not listed, slots and implementations come while other code arrives', async () => {
  const chain = new TokenChain();
  const wallet = new Wallet(chain, WITH_CODE);

  assert.equal(await sum(newEvm(), chain.tokens(200), wallet), 200);
  // The checker's wave, 26 for the 201 other codes, and the last balances.
  assert.deepEqual({ waves: wallet.waves, runs: wallet.asked.length + 1 }, { waves: 28, runs: 9 });
});

test('a token that burns all its gas fails alone, also if it does so on a guess', async () => {
  const chain = new TokenChain();
  const burner = chain.put(addressOf('burner'), '5b5f56');
  const onZero = chain.put(addressOf('on zero'), `5b5f54155f575f54${RETURN_WORD}`, { [word(0n)]: word(10n) });
  const wallet = new Wallet(chain, WITH_CODE);

  assert.equal(await sum(newEvm(), [burner, onZero, ...chain.tokens(3)], wallet), 13);
  assert.equal(wallet.asked.length, 3);
});

test('slots that follow from a guess are not needed', async () => {
  const chain = new TokenChain();
  const walker = chain.put(addressOf('walker'), `60105b8054906001019015600257${RETURN_WORD}`, {
    [word(16n)]: word(1n),
  });
  const wallet = new Wallet(chain, WITH_CODE);

  assert.equal(await sum(newEvm(), [walker, ...chain.tokens(2)], wallet), 19);
  const { lacks, needed } = wallet.asked.at(-1)!;
  assert.deepEqual(lacks.slice(0, needed).map(slotOf), [word(16n), wordOf(HOLDER), wordOf(HOLDER)]);
  assert.equal(lacks.length, 42);
});

slowTest('a frame that reads a long list of slots runs ever more seldom', async () => {
  const chain = new TokenChain();
  const to = chain.put(addressOf('list'), `6107d05b8054506001900380600357${RETURN_WORD}`);
  const wallet = new Wallet(chain, WITH_CODE);

  await newEvm().answer('eth_call', [{ to }], BLOCK, wallet);
  assert.ok(wallet.waves <= 2000 / 32 + 2 && wallet.asked.length <= 16, `${wallet.waves}, ${wallet.asked.length}`);
});
