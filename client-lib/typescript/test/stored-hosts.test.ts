// A provider knows one host of party 0, and has run before.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { agreedHosts, hostsKey } from '../src/view/agreed-hosts.js';
import type { WalletSettings } from '../src/wallet/index.js';
import { openHosts } from '../src/wallet/state/stored-hosts.js';
import { VirtualNetwork } from './party/network.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';
import { vectors } from './vectors.js';

const KEY = 'morphogen-hosts';
const LIST = ['a:443', 'b:443'];
const { agreements, keys, texts } = vectors('wallet-hosts.json');
const both = new TwoParties(new FakeState(Random.printed()));

function notesOf(stored: Map<string, string>) {
  return {
    getItem: (key: string) => stored.get(key) ?? null,
    setItem: (key: string, value: string) => void stored.set(key, value),
  };
}

function scene(t: TestContext, byOther = LIST) {
  const stored = new Map<string, string>();
  t.mock.method(console, 'warn', () => {});
  both.parties[0].behaviour = { coordinators: LIST };
  both.parties[1].behaviour = { otherCoordinators: byOther };
  const network = new VirtualNetwork(t);
  const [zero, one] = both.parties.map((party) => network.socketsTo(party));
  /** Returns whether a provider has started, and whether it has tried the second host. */
  const run = async (more: Partial<WalletSettings> = {}) => {
    const before = network.tried.length;
    const started = both
      .provider({
        parties: ['a', 'x'],
        webSocket: [zero, one],
        publicContracts: 'none',
        notes: notesOf(stored),
        ...more,
      })
      .then(
        (ethereum) => (ethereum.close(), true),
        () => false,
      );
    await network.time(started);
    return [await started, network.tried.slice(before).some((url) => new URL(url).hostname === 'b')];
  };
  return { network, stored, run };
}

test('lists and keys are those of the vectors', () => {
  for (const { own, byOther, stored } of agreements) {
    assert.deepEqual(agreedHosts(own, byOther), stored);
  }
  for (const { party, other, key } of keys) {
    assert.equal(hostsKey(party, other), key);
  }
});

test('a damaged note is ignored, and then replaced', async () => {
  for (const { text, recalled } of texts) {
    const hosts = (await openHosts(notesOf(new Map([[KEY, text]])), {}))!;
    assert.deepEqual(hosts.recall('a beside b'), recalled, text);
    hosts.keep('a beside b', LIST);
    assert.deepEqual(hosts.recall('a beside b'), LIST, text);
  }
});

test('a stored host is used once the configured one has failed, and not before', async (t) => {
  const { network, run } = scene(t);
  assert.deepEqual(await run(), [true, false]);
  assert.deepEqual(await run(), [true, false]);

  network.off.add('a');
  assert.deepEqual(await run(), [true, true]);
});

test('a list that one party alone states is not stored', async (t) => {
  const { stored, run } = scene(t, [...LIST, 'x2:443']);
  assert.deepEqual(await run(), [true, false]);
  assert.equal(stored.get(KEY), undefined);
});

test('with Tor nothing is stored or used, and remember: false deletes it', async (t) => {
  const { network, stored, run } = scene(t);
  assert.deepEqual(await run({ tor: true, remember: true }), [true, false]);
  assert.equal(stored.get(KEY), undefined);
  await run();

  network.off.add('a');
  assert.deepEqual(await run({ tor: true, remember: true }), [false, false]);
  assert.deepEqual(await run({ remember: false }), [false, false]);
  assert.equal(stored.get(KEY), '');
});
