// A whole provider on a network that comes and goes.
import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { test, type TestContext } from 'node:test';
import type { WalletProvider, WalletSettings } from '../src/wallet/index.js';
import { VirtualNetwork } from './party/network.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';
import { slowTest } from './slow.js';

const STATE = new FakeState(Random.printed());
const both = new TwoParties(STATE);
const BALANCE = { method: 'eth_getBalance', params: [`0x${STATE.addressWith(3)}`, 'latest'] };
const OFFLINE = { code: 4900, message: /^Neither party can be reached/ };

interface Scene {
  readonly ethereum: WalletProvider;
  readonly events: unknown[];
}

async function start(
  t: TestContext,
  network: VirtualNetwork,
  more: Partial<WalletSettings>,
  order = [0, 1],
): Promise<Scene> {
  t.mock.method(console, 'warn', () => {});
  const [first, second] = order.map((party) => network.socketsTo(both.parties[party]));
  const parties = ['127.0.0.1:1', '127.0.0.1:2'];
  const events: unknown[] = [];
  const started = both
    .provider({ parties, webSocket: [first, second], publicContracts: 'none', ...more })
    .then((ethereum) => {
      ethereum.on('connect', ({ chainId }) => events.push(chainId));
      ethereum.on('disconnect', ({ code }) => events.push(code));
      return { ethereum, events };
    });
  await network.time(started);
  await network.pass(1000);
  return started;
}

test('a provider says when it loses the network and when it is back, once each', async (t) => {
  const network = new VirtualNetwork(t);
  const { ethereum, events } = await start(t, network, {});
  await network.pass(7000);
  network.reset();
  await network.pass(8000);
  assert.deepEqual(events, ['0x1']);

  network.state = 'refusing';
  network.reset();
  await assert.rejects(network.time(ethereum.request(BALANCE)), OFFLINE);
  assert.deepEqual(events, ['0x1', 1013]);

  network.state = 'online';
  await network.pass(10_000);
  assert.deepEqual(events, ['0x1', 1013, '0x1']);
  await network.time(ethereum.request(BALANCE));
});

for (const order of [
  [0, 1],
  [1, 0],
]) {
  test(`a provider starts offline, with party ${order[0]} named first`, async (t) => {
    const network = new VirtualNetwork(t);
    network.state = 'refusing';
    const fallback = { request: async (): Promise<string[]> => ['an account'] };
    const { ethereum, events } = await start(t, network, { startOffline: true, chainId: 5, fallback }, order);

    assert.equal(await ethereum.request({ method: 'eth_chainId' }), '0x5');
    assert.deepEqual(await ethereum.request({ method: 'eth_accounts' }), ['an account']);
    while (network.now < 60_000) {
      await assert.rejects(network.time(ethereum.request(BALANCE)), OFFLINE);
      await network.pass(500);
    }
    t.diagnostic(`${network.tried.length} connections in the first minute`);
    assert.ok(network.tried.length <= 40);

    network.state = 'online';
    await network.pass(10_000);
    assert.deepEqual(events, [1013, '0x5']);
    await network.time(ethereum.request(BALANCE));
  });
}

slowTest('a provider that started offline is back within 10 s, at whatever point of its back-offs', async (t) => {
  const network = new VirtualNetwork(t);
  for (let millis = 30_000; millis < 42_000; millis += 500) {
    network.state = 'refusing';
    const { ethereum, events } = await start(t, network, { startOffline: true, chainId: 5 }, [1, 0]);
    await network.pass(millis);
    network.state = 'online';
    await network.pass(10_000);
    ethereum.close();

    assert.deepEqual(events, [1013, '0x5'], `after ${millis} ms offline`);
  }
});

test('a provider that started offline names parties that do not fit, and stops trying when it is closed', async (t) => {
  const network = new VirtualNetwork(t);
  const { ethereum, events } = await start(t, network, { startOffline: true, chainId: 1 }, [0, 0]);
  await network.pass(59_000);
  await assert.rejects(network.time(ethereum.request(BALANCE)), /both party 0/);
  assert.deepEqual(events, [1013]);
  assert.ok(network.tried.splice(0).length <= 40);

  ethereum.close();
  await network.pass(10_000);
  assert.deepEqual(network.tried, []);
});

test('starting offline must be asked for, and needs the chain id', async (t) => {
  const network = new VirtualNetwork(t);
  network.state = 'refusing';

  await assert.rejects(start(t, network, {}), { reason: 'UNAVAILABLE', message: OFFLINE.message });
  await assert.rejects(start(t, network, { startOffline: true }), /needs 'chainId'/);
});

test("the wallet's own disconnection is still passed on", async (t) => {
  const fallback = Object.assign(new EventEmitter(), { request: async (): Promise<null> => null });
  const { events } = await start(t, new VirtualNetwork(t), { fallback });

  fallback.emit('disconnect', { code: 1000 });

  assert.deepEqual(events, ['0x1', 1000]);
});

test("the wallet's own connection is passed on with the provider's chain, and not while it is offline", async (t) => {
  const network = new VirtualNetwork(t);
  const fallback = Object.assign(new EventEmitter(), { request: async (): Promise<null> => null });
  const { ethereum, events } = await start(t, network, { fallback });
  const removed = (): void => assert.fail('This listener was removed.');
  ethereum.on('connect', removed);
  ethereum.removeListener('connect', removed);

  fallback.emit('connect', { chainId: '0xa' });
  network.state = 'refusing';
  network.reset();
  await network.pass(7000);
  fallback.emit('connect', { chainId: '0xa' });

  assert.deepEqual(events, ['0x1', '0x1', 1013]);
});
