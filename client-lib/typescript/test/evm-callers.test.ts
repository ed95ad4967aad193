// All callers share the EVM's cache. A call that searches it must run alike, whichever candidate the user has read.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Hex } from '../src/hex.js';
import { Evm, type EvmMethod, type EvmSettings } from '../src/wallet/evm/evm.js';
import { word } from '../src/wallet/rpc/parameters.js';
import { addressOf, blockOf, RETURN_WORD, TOKEN, TokenChain, Wallet, wordOf } from './token-chain.js';

const CANDIDATES = Array.from({ length: 64 }, (_, i) => addressOf(`candidate ${i}`));
const [SCANNER, COIN, CALLER] = ['scanner', 'coin', 'caller'].map(addressOf);
const ONE_AT_A_TIME = { accounts: 1, slots: 1, codes: 1 };

/** Its clock stands still, so only a wave opens its gate. */
const newEvm = (more: Partial<EvmSettings> = {}) => new Evm({ chainId: 1, fork: 'osaka', now: () => 0, ...more });
const push = (address: Hex) => `73${address.slice(2)}`;
const PROBES = {
  balances: (one: Hex) => `${push(one)}3150`,
  slots: (one: Hex) => `${push(one)}600452` + `6020604060245f${push(COIN)}5afa50` + '6040513150',
  'code sizes': (one: Hex) => `${push(one)}3b50`,
};

/** Probes the candidates only while its slot 0 is a placeholder, so that it never has to wait for them. */
const scannerOf = (probe: (one: Hex) => string) => `${push(COIN)}3b505f5415601e57005b${CANDIDATES.map(probe).join('')}`;

const FORMS: Record<string, (code: Hex) => [EvmMethod, unknown[]]> = {
  'its own code': (code) => ['eth_call', [{ to: SCANNER }, 'latest', { [SCANNER]: { code } }]],
  'a deployed contract': () => ['eth_call', [{ to: SCANNER }]],
  'an inner call': () => ['eth_call', [{ to: CALLER }]],
  'an estimate': () => ['eth_estimateGas', [{ to: SCANNER, data: '0x00' }]],
  'a simulation': () => ['eth_simulateV1', [{ blockStateCalls: [{ calls: [{ to: SCANNER }] }] }]],
};

/** Returns all that the scan asks for, after the user's calls have read that candidate. */
async function scan(kind: keyof typeof PROBES, form: string, user: Hex, blockOfScan: number) {
  const chain = new TokenChain();
  const code = scannerOf(PROBES[kind]);
  chain.put(SCANNER, code, { [word(0n)]: word(1n) });
  // The scan reads the account that a balance names.
  chain.put(COIN, TOKEN, Object.fromEntries(CANDIDATES.map((one) => [wordOf(one), wordOf(addressOf(one))])));
  chain.put(CALLER, `5f5f5f5f${push(SCANNER)}5afa`);
  CANDIDATES.forEach((one, i) => chain.put(one, `61${i.toString(16).padStart(4, '0')}${RETURN_WORD}`));
  const evm = newEvm();
  const ask = async (method: EvmMethod, parameters: unknown[], block = 1) => {
    const wallet = new Wallet(chain, ONE_AT_A_TIME);
    await evm.answer(method, parameters, blockOf(block), wallet);
    return wallet.asked;
  };
  if (kind === 'code sizes') {
    await ask('eth_call', [{ data: `0x${CANDIDATES.map(PROBES.balances).join('')}` }]);
  }
  // The scan's first miss is to be its slot 0.
  await ask('eth_call', [{ data: `0x${PROBES.balances(SCANNER)}` }]);
  await ask('eth_call', [{ to: user }]);
  await ask('eth_call', [{ to: COIN, data: `0x70a08231${wordOf(user).slice(2)}` }]);
  return ask(...FORMS[form](`0x${code}`), blockOfScan);
}

for (const kind of ['balances', 'slots', 'code sizes'] as const) {
  for (const form of Object.keys(FORMS)) {
    test(`a scan of ${kind} by ${form} does not depend on what the user has read`, async () => {
      const [one, other] = [await scan(kind, form, CANDIDATES[40], 1), await scan(kind, form, CANDIDATES[63], 1)];

      assert.ok(one.some(({ lacks }) => lacks.length >= CANDIDATES.length));
      assert.deepEqual(one, other);
    });
  }
}

test('values of an earlier block cannot be searched either', async () => {
  const form = 'its own code';
  assert.deepEqual(await scan('slots', form, CANDIDATES[40], 2), await scan('slots', form, CANDIDATES[63], 2));
});

test('a call that finds all its leaves in the cache asks for none, however many they are', async () => {
  const chain = new TokenChain();
  const evm = newEvm();
  const code = chain.tokens(100).map(PROBES['code sizes']).join('');
  const [first, second] = [new Wallet(chain, ONE_AT_A_TIME), new Wallet(chain, ONE_AT_A_TIME)];
  await evm.answer('eth_call', [{ data: `0x${code}` }], blockOf(1), first);
  await evm.answer('eth_call', [{ data: `0x${code}00` }], blockOf(1), second);

  assert.ok(first.waves >= 100);
  assert.deepEqual(second.asked, []);
});

/** Returns what a second scan's first run lacks. Since the first, all balances have changed, and the user has read one. */
async function rescan(user: Hex, blockOfScan: number, singleCaller = false) {
  const chain = new TokenChain();
  const evm = newEvm({ singleCaller });
  const setBalances = (value: (one: Hex) => Hex) =>
    chain.put(COIN, TOKEN, Object.fromEntries(CANDIDATES.map((one) => [wordOf(one), wordOf(value(one))])));
  const probe = async (candidates: Hex[], block: number) => {
    const wallet = new Wallet(chain, ONE_AT_A_TIME);
    await evm.answer('eth_call', [{ data: `0x${candidates.map(PROBES.slots).join('')}` }], blockOf(block), wallet);
    return wallet.asked;
  };
  setBalances(() => COIN);
  await probe(CANDIDATES, 1);
  setBalances(addressOf);
  await probe([user], 2);
  return (await probe(CANDIDATES, blockOfScan))[0];
}

test('a caller learns nothing by naming the block of its first scan', async () => {
  assert.deepEqual(await rescan(CANDIDATES[40], 1), await rescan(CANDIDATES[63], 1));
});

for (const block of [2, 3]) {
  test(`a caller cannot retest at block ${block} the leaves that it has fetched before`, async () => {
    assert.deepEqual(await rescan(CANDIDATES[40], block), await rescan(CANDIDATES[63], block));
    assert.deepEqual(await rescan(CANDIDATES[1], block), await rescan(CANDIDATES[63], block));
    // Without the gate the scan does find the user, which shows that it works.
    assert.notDeepEqual(await rescan(CANDIDATES[5], block, true), await rescan(CANDIDATES[63], block, true));
  });
}

test("a caller that has read all its guesses cannot tell the user's by its older value or block", async () => {
  const secondScan = async (user: Hex) => {
    const [chain, evm] = [new TokenChain(), newEvm()];
    const probe = async (candidates: Hex[], block: number) => {
      const wallet = new Wallet(chain, ONE_AT_A_TIME);
      await evm.answer('eth_call', [{ data: `0x${candidates.map(PROBES.balances).join('')}` }], blockOf(block), wallet);
      return wallet.asked;
    };
    await probe([user], 1);
    await probe(CANDIDATES, 2);
    return probe(CANDIDATES.slice(32), 2);
  };

  assert.deepEqual(await secondScan(CANDIDATES[40]), await secondScan(CANDIDATES[5]));
});

test('a wrong guess hides the cache for a second, although the wallet has the guessed leaf without a wave', async () => {
  const chain = new TokenChain();
  let now = 0;
  const evm = newEvm({ now: () => now });
  const isCached = async (one: Hex): Promise<boolean> => {
    const lacked: string[] = [];
    const read = (lacks: readonly string[]) => (lacked.push(...lacks), chain.read(lacks));
    const state = { first: {}, read, done() {} };
    await evm.answer('eth_call', [{ data: `0x${PROBES.balances(one)}` }], blockOf(1), state);
    return !lacked.includes(one);
  };
  await isCached(CANDIDATES[0]);
  now = 1000;
  assert.deepEqual([await isCached(CANDIDATES[0]), await isCached(CANDIDATES[1])], [true, false]);
  now = 1999;
  assert.equal(await isCached(CANDIDATES[0]), false);
  now = 2000;
  assert.equal(await isCached(CANDIDATES[0]), true);
});
