// What connectProvider keeps to itself. That it answers as geth does is shown by deploy/src/test/javascript/wallets.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Hex, provider } from '../src/index.js';
import { urlIn } from '../src/transport/separation.js';
import { quantity } from '../src/wallet/rpc/parameters.js';
import { TwoParties } from './party/parties.js';
import { Random } from './party/random.js';
import { FakeState, headerOf } from './party/state.js';
import { slowTest } from './slow.js';

const STATE = new FakeState(Random.printed());
const both = new TwoParties(STATE);
const contract = `0x${STATE.addressWith(3)}`;
const CALL = { method: 'eth_call', params: [{ to: contract }, 'latest'] };

function wallet(asked: string[]) {
  return {
    request: async ({ method }: { method: string }) =>
      method === 'eth_chainId' ? '0x1' : (asked.push(method), '0x2a'),
  };
}

slowTest("the fallback gets what is the wallet's, and what the application lists", async () => {
  const asked: string[] = [];
  const ethereum = await both.provider({ fallback: wallet(asked), forward: ['txpool_status'] });
  const passed = ['eth_accounts', 'personal_sign', 'wallet_switchEthereumChain', 'txpool_status'];

  for (const method of passed) {
    assert.equal(await ethereum.request({ method }), '0x2a');
  }
  for (const method of ['trace_call', 'debug_traceCall', 'alchemy_getTokenBalances', 'constructor']) {
    await assert.rejects(ethereum.request({ method, params: [contract] }), { code: -32601, message: /does not exist/ });
  }
  await ethereum.request(CALL);
  assert.deepEqual(asked, passed);
});

test('plain text beyond loopback is refused before anything is sent', async () => {
  const before = both.calls.length;
  const parties = [['http://party-0.invalid'], ['https://party-1.invalid']];

  await assert.rejects(both.provider({ parties }), /use https/);
  await assert.rejects(both.connect({ parties }), /use https/);
  assert.equal(both.calls.length, before);
});

test('the provider without an EVM hands its fallback nothing that names the user, unless that is listed', async () => {
  const asked: string[] = [];
  const ethereum = provider(await both.connect(), { fallback: wallet(asked), forward: ['txpool_status'] });
  const passed = ['eth_gasPrice', 'eth_accounts', 'txpool_status'];

  for (const method of passed) {
    await ethereum.request({ method });
  }
  for (const method of ['eth_getLogs', 'eth_getTransactionReceipt', 'eth_getBlockReceipts', 'eth_newFilter']) {
    await assert.rejects(ethereum.request({ method }), { code: -32601, message: /'forward'/ });
  }
  assert.deepEqual(asked, passed);
});

test('the client refuses the settings of a provider, which it would ignore', async () => {
  for (const name of ['proxy', 'consensus']) {
    await assert.rejects(both.connect({ [name]: 'http://127.0.0.1:1' }), { message: new RegExp(`^${name}: `) });
  }
});

test('a process beyond loopback that a view names is reached by TLS', () => {
  assert.equal(urlIn('ws', 'node.invalid:1'), 'wss://node.invalid:1');
  assert.equal(urlIn('ws', '127.0.0.1:1'), 'ws://127.0.0.1:1');
});

slowTest("a header that is not the block's is ignored, and one party's right one is enough", async () => {
  const forged = [headerOf('00'.repeat(32), STATE.block.stateRoot, 20_000_003, 4_102_444_800)];
  both.parties.forEach((party) => (party.behaviour.headers = forged));
  await assert.rejects((await both.provider({ maxAgeSeconds: 0 })).request(CALL), /header/);

  both.parties[1].behaviour = {};
  assert.match(await (await both.provider()).request(CALL), /^0x[0-9a-f]{64}$/);
});

test('a flipped bit costs a back-off that outlives the page, not a day', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const kept = new Map<string, string>();
  const notes = { getItem: (key: string) => kept.get(key) ?? null, setItem: kept.set.bind(kept) };
  const balance = { method: 'eth_getBalance', params: [contract] };
  const ethereum = await both.provider({ notes });
  const problems: Error[] = [];
  ethereum.on('problem', (problem) => problems.push(problem));
  both.parties[0].behaviour.lie = (_table, _way, rows) => (rows[0] ^= 1);
  await assert.rejects(ethereum.request(balance), /wrong seal/);
  assert.match(problems[0].message, /wrong seal/);
  both.parties[0].behaviour = {};
  while (!kept.has('morphogen-pause')) {
    await new Promise((go) => setTimeout(go, 10));
  }
  assert.equal(JSON.parse(kept.get('morphogen-pause')!).millis, 1000);
  assert.equal(await ethereum.request(balance), '0x0');

  kept.set('morphogen-pause', JSON.stringify({ millis: 3_600_000, until: Number.MAX_SAFE_INTEGER }));
  const reloaded = await both.provider({ notes });
  await assert.rejects(reloaded.request(balance), /Lookups resume in/);
  reloaded.resume();
  assert.equal(await reloaded.request(balance), '0x0');
});

slowTest('a page that is opened again knows its calls, unless it is told not to remember', async () => {
  for (const remember of [true, false]) {
    const kept = new Map<string, string>();
    const notes = { getItem: (key: string) => kept.get(key) ?? null, setItem: kept.set.bind(kept) };
    const before = await both.provider({ notes, remember });
    const result = await before.request(CALL);
    before.close();
    const ethereum = await both.provider({ notes, remember });
    const wave = ethereum.client.wave.bind(ethereum.client);
    const codes: number[] = [];
    ethereum.client.wave = (block, asked) => (codes.push(asked.shape.codes), wave(block, asked));

    assert.equal(await ethereum.request(CALL), result);
    assert.deepEqual([codes[0], kept.size], remember ? [0, 3] : [2, 0]);
  }
});

slowTest('a page that is opened again reads a known code', async () => {
  const kept = new Map<string, string>();
  const notes = { getItem: (key: string) => kept.get(key) ?? null, setItem: kept.set.bind(kept) };
  const request = { method: 'eth_getCode', params: [contract] };
  const before = await both.provider({ notes });
  const code = await before.request(request);
  before.close();

  assert.equal(await (await both.provider({ notes })).request(request), code);
});

test('a source that tells no time lets no block count whose header the parties withhold', async () => {
  const headers = () => `0x${STATE.block.stateRoot}` as const;
  const balance = { method: 'eth_getBalance', params: [contract] };
  assert.equal(await (await both.provider({ headers })).request(balance), '0x0');
  both.parties.forEach((party) => (party.behaviour.headers = []));
  await assert.rejects((await both.provider({ headers })).request(balance), /age of block 20000003 is unknown/);
  await assert.rejects(provider(await both.connect({ headers })).request(balance), /age of block 20000003 is unknown/);
  assert.equal(await (await both.provider({ headers, maxAgeSeconds: 0 })).request(balance), '0x0');
});

/** Returns a node that has the parties' newest block, and says that its own is so far ahead. */
async function sourceAhead(blocks: number, asked: string[] = []) {
  const block = await (await both.connect()).newest();
  return {
    async request({ method, params: [name] }: { method: string; params?: any }) {
      asked.push(method);
      const isHead = name === 'latest' && blocks > 0;
      return isHead ? { ...block, number: block.number + blocks, hash: `0x${'11'.repeat(32)}` as Hex } : block;
    },
  };
}

test('the provider without an EVM refuses a latest block that is far behind the source too', async () => {
  const balance = { method: 'eth_getBalance', params: [contract] };
  assert.equal(await provider(await both.connect({ headers: await sourceAhead(8) })).request(balance), '0x0');
  await assert.rejects(
    provider(await both.connect({ headers: await sourceAhead(9) })).request(balance),
    /9 blocks behind/,
  );
});

test('a wave makes no request at the source of headers', async () => {
  const asked: string[] = [];
  const ethereum = await both.provider({ headers: await sourceAhead(0, asked) });
  await ethereum.request({ method: 'eth_getBalance', params: [contract] });
  assert.deepEqual(new Set(asked), new Set(['eth_getBlockByNumber']));
});

test('roundPause sets the pauses of a wave and the gaps between waves', async () => {
  await assert.rejects(both.provider({ roundPause: 1001 }), /roundPause: must be 1 to 1000/);
  const ethereum = await both.provider({ roundPause: 200 });
  const begin = performance.now();
  await ethereum.request({
    method: 'eth_getStorageValues',
    params: [{ [contract]: Array.from({ length: 9 }, (_, i) => `0x${i}`) }],
  });
  // Two waves of three pauses, and a gap of two. Timers may end a millisecond early; a busy machine only adds to the time.
  assert.ok(performance.now() - begin > 7.5 * 200);
});

test("either party has the header of a block's parent", async () => {
  const client = await both.connect();
  const [child] = await client.headers([await client.newest()]);
  both.parties[0].behaviour.headers = [];
  assert.equal((await client.parentOf(child))?.hash, child.parentHash);
  both.parties[1].behaviour.headers = [STATE.headers[0]];
  assert.equal(await client.parentOf(child), undefined);
});

test('a source that only knows hashes does not vouch for numbers, so a block that is named by one needs its header', async () => {
  const { hash, stateRoot, number } = await (await both.connect()).newest();
  const balance = (block: unknown) => ({ method: 'eth_getBalance', params: [contract, block] });
  both.parties.forEach((party) => (party.behaviour.headers = []));
  for (const headers of [{ hash, stateRoot }, () => stateRoot]) {
    const basic = provider(await both.connect({ headers }), { maxAgeSeconds: 0 });
    for (const ethereum of [basic, await both.provider({ headers, maxAgeSeconds: 0 })]) {
      assert.equal(await ethereum.request(balance(hash)), '0x0');
      await assert.rejects(ethereum.request(balance(quantity(number))), /does not vouch for the number/);
    }
  }
  const numbered = await both.provider({ headers: { hash, stateRoot, number }, maxAgeSeconds: 0 });
  assert.equal(await numbered.request(balance(quantity(number))), '0x0');
  const renumbered = await both.provider({ headers: { hash, stateRoot, number: 7 }, maxAgeSeconds: 0 });
  await assert.rejects(renumbered.request(balance('latest')), /a different state root or number/);
});

test('the provider without an EVM asks the source anew for a named block', async () => {
  let stateRoot: Hex | undefined = `0x${STATE.block.stateRoot}`;
  const ethereum = provider(await both.connect({ headers: () => stateRoot }));
  const balance = { method: 'eth_getBalance', params: [contract, quantity(20_000_002)] };
  assert.equal(await ethereum.request(balance), '0x0');
  stateRoot = undefined;
  await assert.rejects(ethereum.request(balance), /does not have block 20000002/);
});
