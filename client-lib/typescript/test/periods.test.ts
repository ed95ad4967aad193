// With Tor and without cover traffic, each period of use has an identity of its own.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { WebSocket } from 'ws';
import { TwoParties } from './party/parties.js';
import { PAYMENT } from './party/payment.js';
import { Random } from './party/random.js';
import { FakeState } from './party/state.js';

const STATE = new FakeState(Random.printed());
const both = new TwoParties(STATE);
const HOLDER = STATE.addressWith(0);
const BALANCE = { method: 'eth_getBalance', params: [`0x${HOLDER}`] };

/** Starts a provider whose sockets take the circuit that is current, which changes at `idle` as the manual says. */
async function start(t: TestContext, settings: object) {
  t.mock.method(console, 'warn', () => {});
  let skipped = 0;
  const now = performance.now.bind(performance);
  t.mock.method(performance, 'now', () => now() + skipped);
  const circuits: WebSocket[][] = [[]];
  const onCircuit = () =>
    class extends WebSocket {
      constructor(url: string, protocols: string[]) {
        super(url.replace(/^wss?:\/\/[^:]+/, 'ws://127.0.0.1'), protocols);
        circuits.at(-1)!.push(this);
      }
    };
  const parties = both.parties.map(({ url }, party) => [`http://party-${party}.onion:${new URL(url).port}`]);
  const ethereum = await both.provider({
    parties,
    tor: true,
    webSocket: [onCircuit(), onCircuit()],
    maxAgeSeconds: 0,
    publicContracts: 'none',
    roundPause: 5,
    ...settings,
  });
  ethereum.on('idle', () => circuits.push([]));
  return {
    ethereum,
    circuits,
    skip: (minutes: number) => void (skipped += 60_000 * minutes),
    idle: () => new Promise((come) => ethereum.on('idle', come)),
    read: async () => {
      assert.equal(BigInt(await ethereum.request(BALANCE)), STATE.accounts.get(HOLDER)!.balance);
    },
  };
}

const isOpen = ({ readyState }: WebSocket) => readyState <= WebSocket.OPEN;
const queries = (sockets: WebSocket[]) => sockets.filter(({ url }) => url.endsWith('/Query'));

test('two periods share no connection, and nothing is open between them', async (t) => {
  const { ethereum, circuits, skip, idle, read } = await start(t, {});
  await read();

  skip(11);
  await idle();

  assert.deepEqual(circuits[0].filter(isOpen), []);
  assert.equal(await ethereum.request({ method: 'eth_chainId' }), '0x1');
  assert.deepEqual(circuits[1], []);
  await read();
  // The new wallet knows no value, which would have shown that it was here before.
  assert.ok(queries(circuits[1]).length >= 2);
  assert.equal(circuits.length, 2);
});

test('a request that comes before the timer has noticed the end begins a new period too', async (t) => {
  const { circuits, skip, read } = await start(t, {});
  await read();

  skip(11);
  await read();

  assert.deepEqual(circuits[0].filter(isOpen), []);
  assert.ok(queries(circuits[1]).length >= 2);
});

test('signing begins no period', async (t) => {
  const fallback = { request: async ({ method }: { method: string }) => (method === 'eth_chainId' ? '0x1' : 'signed') };
  const { ethereum, circuits, skip, idle } = await start(t, { fallback });
  skip(11);
  await idle();

  assert.equal(await ethereum.request({ method: 'personal_sign', params: ['0x', `0x${HOLDER}`] }), 'signed');
  await assert.rejects(ethereum.request({ method: 'debug_traceCall' }));

  assert.deepEqual(circuits[1], []);
});

test("a wallet's open prompt does not keep its period", async (t) => {
  const fallback = {
    request: async ({ method }: { method: string }) => (method === 'eth_chainId' ? '0x1' : new Promise(() => {})),
  };
  const { ethereum, circuits, skip, read } = await start(t, { fallback });
  await read();
  void ethereum.request({ method: 'eth_requestAccounts' });

  skip(11);
  await read();

  assert.equal(circuits.length, 2);
});

test('a transaction that is only in memory is known in the next period', async (t) => {
  let isFull = false;
  const request = async ({ method }: { method: string }) => {
    isFull ||= method === 'eth_sendRawTransaction';
    return method === 'eth_chainId' ? '0x1' : PAYMENT.hash;
  };
  const fallback = { request };
  const notes = { getItem: () => null, setItem: () => assert.ok(!isFull) };
  const { ethereum, skip, idle } = await start(t, { fallback, notes });
  await ethereum.request(PAYMENT.send);

  skip(11);
  await idle();

  assert.equal(await ethereum.request(PAYMENT.nonce), '0x1');
});

test('a subscription keeps its period', async (t) => {
  const { ethereum, circuits, skip, read } = await start(t, {});
  await ethereum.request({ method: 'eth_subscribe', params: ['newHeads'] });

  skip(11);
  await read();

  assert.equal(circuits.length, 1);
});

test('a filter reports the end of its period once, and goes on', async (t) => {
  const { ethereum, skip, idle } = await start(t, {});
  const poll = { method: 'eth_getFilterChanges', params: [await ethereum.request({ method: 'eth_newBlockFilter' })] };
  const problem = new Promise<any>((come) => ethereum.on('problem', come));

  skip(11);
  await idle();

  await assert.rejects(ethereum.request(poll), { code: -32002, message: /has skipped blocks/ });
  assert.deepEqual((await problem).facts, { skipped: 'filter' });
  assert.deepEqual(await ethereum.request(poll), []);
});

test('under cover traffic, connections do not depend on use', async (t) => {
  const { ethereum, circuits, skip } = await start(t, { coverSeconds: 1 });

  skip(11);
  await ethereum.request({ method: 'eth_blockNumber' });

  assert.equal(circuits.length, 1);
});

test('a client that the application has taken stays usable', async (t) => {
  const { ethereum, skip, idle, read } = await start(t, {});
  const { client } = ethereum;
  await read();

  skip(11);
  await idle();

  assert.equal((await client.account(`0x${HOLDER}`)).balance, STATE.accounts.get(HOLDER)!.balance);
});
