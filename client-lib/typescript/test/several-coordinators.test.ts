// A client knows one coordinator of party 0, and learns the second from the view.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { Party } from '../src/transport/party.js';
import { CommonViews } from '../src/view/common.js';
import { VirtualNetwork } from './party/network.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';

const { parties } = new TwoParties(new FakeState(Random.printed()));

function scene(t: TestContext, withoutZooKeeper: string[] = []) {
  parties[0].behaviour = { coordinators: ['a:443', 'Y.:443', 'needs-tor.onion:443', 'b:443'], withoutZooKeeper };
  parties[1].behaviour = { coordinators: ['x:443', 'y:443'] };
  const network = new VirtualNetwork(t);
  const urls: [string[], string[]] = [['wss://a'], ['wss://x']];
  const [zero, one] = parties.map(
    (fake, party) => new Party({ party, token: '', webSocket: network.socketsTo(fake) }, urls[party]),
  );
  const views = new CommonViews([zero, one], urls);
  const version = async () => {
    const current = views.current();
    await network.time(current);
    return (await current).views[0].version;
  };
  const hosts = () => [...new Set(network.tried.map((url) => new URL(url).hostname))].sort();
  return { network, zero, views, version, hosts };
}

test('the second takes over, but no process of the other party', async (t) => {
  const { network, zero, version, hosts } = scene(t);
  await version();
  assert.deepEqual(hosts(), ['a', 'x']);

  network.off.add('a');
  parties[0].behaviour.version = 8;
  await network.pass(25_000);

  assert.equal(await version(), 8n);
  assert.deepEqual(hosts(), ['a', 'b', 'x']);
  assert.deepEqual(
    zero.doors(true).map(({ url }) => url),
    ['wss://a'],
  );
});

test('a new client does not begin at a coordinator without ZooKeeper', async (t) => {
  assert.equal(await scene(t, ['a']).version(), 7n);
});

test('its old view is never taken for a restart of the party', async (t) => {
  const { network, views, version } = scene(t, ['a']);
  await version();
  network.off.add('b');
  for (let i = 0; i < 10; i++) {
    await network.pass(10_000);
    assert.equal(await version(), 7n);
  }
  assert.ok((await network.time(views.current())) <= 100, 'no lookup waits for the silent one');
});

test('while none has ZooKeeper, the last view is used without waiting for a silent one', async (t) => {
  const { network, views, version } = scene(t, ['a']);
  network.off.add('b');
  assert.equal(await version(), 6n);
  for (let i = 0; i < 20; i++) {
    await network.pass(5000);
    assert.ok((await network.time(views.current())) <= 100);
  }

  parties[0].behaviour.withoutZooKeeper = [];
  for (let i = 0; i < 5; i++) {
    await version();
    await network.pass(5000);
  }
  assert.equal(await version(), 7n);
});
