// What a warm-up reads in the clear, and what its leaves may serve.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Hex } from '../src/hex.js';
import { Evm } from '../src/wallet/evm/evm.js';
import { CODE_OF, type Found, type Leaf } from '../src/wallet/evm/leaves.js';
import { word } from '../src/wallet/rpc/parameters.js';
import { accountOf, isCode } from '../src/wallet/state/leaf.js';
import {
  addressOf,
  blockOf,
  CHECKER,
  checkOf,
  DELEGATE,
  HOLDER,
  POINTER,
  PROXY,
  RETURN_WORD,
  TOKEN,
  TokenChain,
  Wallet,
  wordOf,
} from './token-chain.js';

const SHAPE = { accounts: 16, slots: 32, codes: 8 };
const BLOCK = blockOf(5);
const NOBODY = `0x${'00'.repeat(20)}`;
const FIXED_HOLDER = wordOf(`0x${'77'.repeat(20)}`);

const newEvm = (): Evm => new Evm({ chainId: 1, now: () => 0 });
const lacksOf = (wallet: Wallet): Leaf[] => wallet.asked.flatMap(({ lacks }) => lacks);

async function rounds(evm: Evm, chain: TokenChain, contracts: readonly Hex[]) {
  const asked: (readonly Leaf[])[] = [];
  const leaves = await evm.warmUp(contracts, BLOCK, (lacks) => (asked.push(lacks), chain.read(lacks)));
  return { asked, leaves };
}

test('a warm-up reads what balanceOf, decimals, symbol and name read', async () => {
  const chain = new TokenChain();
  const slots = [0x70a08231n, 0x313ce567n, 0x95d89b41n, 0x06fdde03n].map(word);
  // Returns the slot that the selector names.
  const token = chain.put(addressOf('named'), `5f3560e01c54${RETURN_WORD}`, { [slots[3]]: word(1n) });

  const { leaves } = await rounds(newEvm(), chain, [token]);

  assert.deepEqual(leaves[token].sort(), [token, CODE_OF + token, ...slots.map((slot) => token + slot)].sort());
});

test('a warm-up finds the implementations of proxies, and asks for nothing that it does not read', async () => {
  const chain = new TokenChain();
  const behind = chain.put(addressOf('behind'), TOKEN);
  const proxy = chain.put(addressOf('proxy'), PROXY, { [POINTER]: wordOf(behind) });
  const ofBeacon = chain.put(addressOf('of the beacon'), `${TOKEN}00`);
  const beacon = chain.put(addressOf('beacon'), `600154${RETURN_WORD}`, { [word(1n)]: wordOf(ofBeacon) });
  const byBeacon = chain.put(addressOf('by beacon'), `60205f5f5f62360894545afa505f51${DELEGATE}`, {
    [POINTER]: wordOf(beacon),
  });
  const absent = addressOf('absent');
  const contract = (address: Hex, ...slots: Hex[]) => [
    address,
    CODE_OF + address,
    ...slots.map((slot) => address + slot),
  ];

  const { asked, leaves } = await rounds(newEvm(), chain, [proxy, byBeacon, absent]);

  assert.deepEqual(leaves, {
    [proxy]: [...contract(proxy, POINTER), ...contract(behind), proxy + FIXED_HOLDER, proxy + word(0n)],
    [byBeacon]: [
      ...contract(byBeacon, POINTER),
      ...contract(beacon, word(1n)),
      ...contract(ofBeacon),
      byBeacon + FIXED_HOLDER,
      byBeacon + word(0n),
    ],
    [absent]: [absent],
  });
  assert.deepEqual(asked.flat().sort(), [...Object.values(leaves).flat(), CODE_OF + absent].sort());
  assert.equal(asked.length, 6);
});

test('a warm-up that loops or reads without end is cut off, and keeps what it has', async () => {
  const chain = new TokenChain();
  const loop = chain.put(addressOf('loop'), '5b5f56');
  const walker = chain.put(addressOf('walker'), '6004355b805450600101600356');
  const many = Array.from({ length: 40 }, (_, i) => addressOf(`one of many ${i}`));
  const visitor = chain.put(addressOf('visitor'), many.map((one) => `73${one.slice(2)}3150`).join(''));

  const { asked, leaves } = await rounds(newEvm(), chain, [loop, walker, visitor, ...many]);

  assert.equal(asked.length, 17);
  assert.deepEqual([leaves[loop].length, leaves[walker].length, leaves[visitor].length], [2, 32, 32]);
});

test('a warm-up takes as many rounds as its leaves need', async () => {
  const chain = new TokenChain();
  const sloads = Array.from({ length: 40 }, (_, slot) => `60${slot.toString(16).padStart(2, '0')}5450`);
  const deep = chain.put(addressOf('deep'), sloads.join(''));

  const { asked, leaves } = await rounds(newEvm(), chain, [deep]);

  assert.deepEqual([asked.length, leaves[deep].length], [31, 32]);
});

test('what calls have read changes nothing that a warm-up asks for', async () => {
  const [used, chain] = [newEvm(), new TokenChain()];
  const tokens = chain.tokens(8);
  await used.answer('eth_call', checkOf(tokens.slice(2), `0x${'77'.repeat(20)}`), BLOCK, new Wallet(chain, SHAPE));

  assert.deepEqual(await rounds(used, chain, tokens), await rounds(newEvm(), chain, tokens));
});

/** A listed token whose warm-up reads the account of an address that it has guessed. */
async function spying(guessed: Hex): Promise<{ evm: Evm; chain: TokenChain; spy: Hex; first: Found }> {
  const [evm, chain] = [newEvm(), new TokenChain()];
  const spy = chain.put(addressOf('spy'), `73${guessed.slice(2)}3150${TOKEN}`);
  return { evm, chain, spy, first: await chain.listed(await evm.warmUp([CHECKER, spy], BLOCK, chain.read)) };
}

test("a warm-up's leaves serve calls into its contract, and are not among what the call has read", async () => {
  const { evm, chain, spy, first } = await spying(addressOf('somebody'));
  const wallet = new Wallet(chain, SHAPE, first);

  await evm.answer('eth_call', checkOf([spy]), BLOCK, wallet);
  assert.deepEqual(lacksOf(wallet), [NOBODY, spy + wordOf(HOLDER)]);
  assert.deepEqual(wallet.lastRead, [NOBODY, CHECKER, CODE_OF + CHECKER, spy, CODE_OF + spy, spy + wordOf(HOLDER)]);
});

test('they serve nothing outside its frames, in that request or a later one', async () => {
  const somebody = addressOf('somebody');
  for (const isLater of [false, true]) {
    const { evm, chain, spy, first } = await spying(somebody);
    const other = chain.put(addressOf('other'), `73${somebody.slice(2)}31${RETURN_WORD}`);
    const wallet = new Wallet(chain, SHAPE, first);
    if (isLater) {
      await evm.answer('eth_call', checkOf([spy]), BLOCK, new Wallet(chain, SHAPE, first));
    }

    await evm.answer('eth_call', checkOf(isLater ? [other] : [spy, other]), BLOCK, wallet);
    assert.ok(lacksOf(wallet).includes(somebody) && wallet.lastRead.includes(somebody));
  }
});

test('they do not serve an address that stands anywhere in the request', async () => {
  const user: Hex = `0x00${addressOf('user').slice(4)}`;
  const upper = `0x${user.slice(2).toUpperCase()}`;
  for (const more of [
    [{ data: `0x01${upper.slice(4)}01` }],
    [{ accessList: [{ address: upper, storageKeys: [] }] }],
    [{}, 'latest', { [user]: { nonce: '0x1' } }],
  ]) {
    const { evm, chain, spy, first } = await spying(user);
    const wallet = new Wallet(chain, SHAPE, first);

    await evm.answer('eth_call', [{ to: spy, ...(more[0] as object) }, ...more.slice(1)], BLOCK, wallet);
    assert.ok(lacksOf(wallet).includes(user), JSON.stringify(more));
  }
});

test('a listed account is remembered with its warm-up, which is only a guess at another block', async () => {
  const [evm, chain] = [newEvm(), new TokenChain()];
  const proxy = chain.tokens(4)[3];
  const call = [{ to: proxy, data: `0x70a08231${FIXED_HOLDER.slice(2)}` }];
  const first = await chain.listed(await evm.warmUp([proxy], BLOCK, chain.read));
  await evm.answer('eth_call', call, BLOCK, new Wallet(chain, SHAPE, first));
  const again = new Wallet(chain, SHAPE);
  await evm.answer('eth_call', call, BLOCK, again);
  assert.deepEqual(again.asked, []);

  chain.put(proxy, PROXY, { [POINTER]: wordOf(chain.put(addressOf('upgrade'), `6007${RETURN_WORD}`)) });
  const later = new Wallet(chain, SHAPE, { [NOBODY]: null });
  assert.equal(await evm.answer('eth_call', call, blockOf(6), later), word(7n));
});

test("code behind a warm-up's account lacks by its address if it is not cached", async () => {
  const chain = new TokenChain();
  const proxy = chain.tokens(4)[3];
  const wallet = new Wallet(chain, SHAPE, await chain.listed(await newEvm().warmUp([proxy], BLOCK, chain.read)));

  await newEvm().answer('eth_call', [{ to: proxy }], BLOCK, wallet);
  assert.deepEqual(lacksOf(wallet).filter(isCode).map(accountOf), [proxy, addressOf('implementation 3')]);
  assert.ok(!lacksOf(wallet).includes(addressOf('implementation 3')));
});

test('code that a warm-up has read spares no lookup outside its contract', async () => {
  const [evm, chain] = [newEvm(), new TokenChain()];
  const guessed = chain.put(addressOf('a wallet'), `${TOKEN}77`);
  const spy = chain.put(addressOf('spy'), `73${guessed.slice(2)}3b50${TOKEN}`);
  const read = await evm.warmUp([CHECKER, spy], BLOCK, chain.read);
  const wallet = new Wallet(chain, SHAPE, { ...(await chain.listed(read)), ...(await chain.read([guessed])) });

  await evm.answer('eth_call', checkOf([guessed]), BLOCK, wallet);
  assert.ok(read[spy].filter(isCode).map(accountOf).includes(guessed));
  assert.deepEqual(lacksOf(wallet).filter(isCode).map(accountOf), [guessed]);
});
