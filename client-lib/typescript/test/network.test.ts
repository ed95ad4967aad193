// What becomes of the connections to one party when the network changes, fails or is slow.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { BlockPartFetcher } from '../src/transport/block-part-fetcher.js';
import { Nodes } from '../src/transport/nodes.js';
import { Party } from '../src/transport/party.js';
import { readHeader } from '../src/view/block-header.js';
import { VirtualNetwork } from './party/network.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';

const STATE = new FakeState(Random.printed());
const { parties } = new TwoParties(STATE);
const HEADER = readHeader(`0x${STATE.headers[3]}`)!;
const QUERY = { message: new Uint8Array(0), shape: { table: '', bytes: 0 }, lanes: 0, folds: 0 };
const SHARDS = 8;

interface Scene {
  readonly network: VirtualNetwork;
  readonly party: Party;
  readonly parts: BlockPartFetcher;
  /** Asks each shard, none of which has a second replica. */
  readonly read: () => Promise<unknown>;
  readonly queryConnections: () => number;
}

async function connected(t: TestContext, tor = false): Promise<Scene> {
  const network = new VirtualNetwork(t);
  const door = { party: 0, token: '', webSocket: network.socketsTo(parties[0]), tor };
  const party = new Party(door, ['wss://a', 'wss://b', 'wss://c']);
  const nodes = new Nodes(door, 'wss', party.reachability);
  const read = async (): Promise<unknown> => {
    await party.view();
    return Promise.all(Array.from({ length: SHARDS }, (_, i) => nodes.ask([`node-${i}:1`], QUERY, 30_000)));
  };
  await network.time(read());
  const queryConnections = (): number => network.tried.filter((url) => url.endsWith('/Query')).length;
  return { network, party, parts: new BlockPartFetcher([party]), read, queryConnections };
}

test('a read after a silent change of network takes 11 s at most', async (t) => {
  const { network, read } = await connected(t);
  for (let phase = 0; phase < 5000; phase += 450) {
    await network.pass(phase);
    network.change();
    assert.ok((await network.time(read())) <= 11_000, `${phase}`);
  }
});

for (const state of ['refusing', 'silent'] as const) {
  test(`a ${state} network gets 20 connections a minute at most`, async (t) => {
    const { network, party, parts, read } = await connected(t);
    await network.pass(7000);
    network.tried.length = 0;
    network.state = state;
    network[state === 'silent' ? 'change' : 'reset']();
    setInterval(() => party.refresh(), 250);
    const failures = new Set<string>();
    setInterval(() => void read().catch(({ message }: Error) => failures.add(message)), 1000);
    await network.pass(35_000);
    assert.ok(party.isCutOff);
    setInterval(() => void parts.headers([HEADER]), 1000);
    await network.pass(25_000);

    assert.ok(network.tried.length <= 20, network.tried.join());
    assert.match([...failures].join(), state === 'silent' ? /fell silent/ : /was lost \(ECONNRESET\)/);
    network.state = 'online';
    // Unlike TCP, this network never repeats a handshake, so a silent one takes its whole timeout.
    await network.pass(state === 'silent' ? 11_000 : 7500);
    assert.ok(!party.isCutOff && (await network.time(read())) < 1000);
  });
}

for (const [line, tor, delayMillis, scanMillis] of [
  ['a long scan', false, 50, 28_000],
  ['a line with a full buffer', false, 3000, 15_000],
  ['a slow circuit', true, 7000, 60_000],
] as const) {
  test(`${line} loses no query`, async (t) => {
    const { network, read, queryConnections } = await connected(t, tor);
    Object.assign(network, { delayMillis, scanMillis });

    await network.time(read());

    assert.equal(queryConnections(), SHARDS);
  });
}

test('after sleep, no read waits on the old connections', async (t) => {
  const { network, read } = await connected(t);
  network.change();
  network.wallOffset = 3_600_000;

  assert.ok((await network.time(read())) < 1000);
});

test('a read beyond the allowance of connections says why the last one failed', async (t) => {
  const { network, read } = await connected(t);
  network.state = 'refusing';
  network.reset();
  await assert.rejects(network.time(read()));
  await network.pass(1000);

  await assert.rejects(network.time(read()), /was lost.*there is no connection \(ECONNRESET\)/);
});

test('headers come at the first request after an outage', async (t) => {
  const { network, party, parts } = await connected(t);
  network.state = 'refusing';
  network.reset();
  await network.pass(7000);
  await network.time(party.view());
  assert.ok(party.isCutOff);
  network.state = 'online';
  await network.pass(7000);

  await network.time(parts.headers([HEADER]).then(({ size }) => assert.equal(size, 1)));
});

test('a clock that is set back does not keep a lost view', async (t) => {
  const { network, party } = await connected(t);
  network.wallOffset = -3_600_000;
  network.reset();
  parties[0].behaviour.version = 8;
  await network.pass(7000);

  await network.time(party.view().then(({ version }) => assert.equal(Number(version), 8)));
});

test('a thread that computes for long opens no connection', async (t) => {
  const { network } = await connected(t);
  network.tried.length = 0;
  for (let i = 0; i < 200; i++) {
    network.now += i % 7 === 0 ? 20_000 : 0;
    await network.pass(50);
  }

  assert.deepEqual(network.tried, []);
});

test("calls share the watch's connection, 32 at most, and a search has its own", async (t) => {
  const { network, parts } = await connected(t);
  const connectionsOf = async (work: () => Promise<unknown>): Promise<number> => {
    network.tried.length = 0;
    await network.time(work());
    return network.tried.filter((url) => url.startsWith('wss://a/')).length;
  };
  const headers = (length: number) => (): Promise<unknown> =>
    Promise.all(Array.from({ length }, async () => assert.equal((await parts.headers([HEADER])).size, 1)));

  assert.equal(await connectionsOf(headers(31)), 0);
  assert.equal(await connectionsOf(() => parts.blocks([HEADER], () => true)), 0);
  for (let i = 0; i < 2; i++) {
    assert.equal(await connectionsOf(() => parts.blocks([HEADER], () => true, true)), 1);
    assert.equal(await connectionsOf(() => parts.ancestors(HEADER, 1)), 1);
  }
  assert.equal(await connectionsOf(headers(32)), 1);
});

test('a coordinator that declines to share its connection is not watched', async (t) => {
  parties[0].behaviour.withoutSharing = true;

  await assert.rejects(connected(t), { reason: 'PARTY_MISBEHAVES', message: /does not let calls share a connection/ });
});
