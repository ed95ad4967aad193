// What the stories cannot show of the upstream: HTTP, the errors of libraries, and a chain as long as mainnet.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test, type TestContext } from 'node:test';
import { HeaderChain } from '../src/wallet/blocks/header-chain.js';
import { HeaderJson } from '../src/wallet/blocks/header-json.js';
import { Upstream } from '../src/wallet/blocks/upstream.js';
import { MAX_WAIT_MILLIS } from '../src/wallet/blocks/waiting-requests.js';
import type { Clock } from '../src/wallet/clock.js';
import { logContractsOf } from '../src/wallet/history/log-contract.js';
import { LogFilter } from '../src/wallet/history/log-filter.js';
import { PublicLogs } from '../src/wallet/history/public-logs.js';
import { deadlineMethods } from '../src/wallet/methods/deadline-methods.js';
import { requestLarge, requestsOf } from '../src/wallet/rpc/node-requests.js';
import { quantity, word } from '../src/wallet/rpc/parameters.js';
import { requireValid } from '../src/wallet/settings.js';
import { GENESIS_MILLIS, StoryChain } from './story/chain.js';
import { slowTest } from './slow.js';

/** Returns a clock that only waiting moves, and at once. */
function hastyClock(): Clock {
  let millis = 0;
  return {
    now: () => millis,
    wallTime: () => GENESIS_MILLIS + millis,
    after(more, task) {
      const timer = setImmediate(() => ((millis += more), task()));
      return () => clearImmediate(timer);
    },
  };
}

/** Returns the URL of a node on loopback whose first reply is this, and whose later ones are a result. */
async function urlThatFirstSays(t: TestContext, status: number, body: string, retryAfter?: string): Promise<string> {
  let calls = 0;
  const server = createServer((_, response) =>
    calls++ === 0
      ? response.writeHead(status, retryAfter ? { 'retry-after': retryAfter } : {}).end(body)
      : response.end('{"result":"0x1"}'),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/v2/secretpath?key=secretquery`;
}

/** Returns an upstream that first throws this, and then answers with the number of the call. */
function thatFirstThrows(error: unknown, asked: string[] = []): Upstream {
  const request = ({ method }: { method: string }): Promise<number> =>
    asked.push(method) === 1 ? Promise.reject(error) : Promise.resolve(asked.length);
  return new Upstream({ request }, 1, hastyClock());
}

for (const [status, retryAfter, body, seconds] of [
  [429, '7', '', 7],
  [429, 'soon', '<html>', 1],
  [429, 'Mon, 01 Jun 2026 00:00:09 GMT', '{}', 9],
  [429, undefined, '{"error":"slow down"}', 1],
  [503, '3', 'busy', 3],
  [200, undefined, '{"result":null,"error":{"code":-32005,"message":"limit exceeded"}}', 1],
] as const)
  test(`a rate limit is waited out: ${status} ${retryAfter} ${body}`, async (t) => {
    const upstream = new Upstream(requestsOf(await urlThatFirstSays(t, status, body, retryAfter))!, 1, hastyClock());

    assert.equal(await upstream.call('eth_gasPrice'), '0x1');
    assert.equal(upstream.clock.now(), 1000 * seconds);
  });

test("a rate limit is found inside a wallet's or a library's error", async () => {
  for (const error of [
    { code: -32603, message: 'Internal JSON-RPC error.', data: { code: -32005, message: 'limit exceeded' } },
    { code: -32603, message: 'Internal', data: { originalError: { code: 429 } } },
    { code: -32080, message: 'RPC endpoint returned HTTP client error.', data: { httpStatus: 429 } },
    new Error('HTTP request failed.', { cause: { status: 429 } }),
  ]) {
    assert.equal(await thatFirstThrows(error).call('eth_gasPrice'), 2);
  }
});

test("an error has no secret of the upstream's URL", async (t) => {
  const url = await urlThatFirstSays(t, 401, '{"error":{"code":-32000,"message":"no secretpath, secretquery"}}');
  for (const upstream of [
    new Upstream(requestsOf(url)!, 1),
    new Upstream(requestsOf(url.replace('//', '//me:secretword@'))!, 1),
    thatFirstThrows(new Error(`HTTP request failed.\n\nURL: ${url}\n`)),
  ]) {
    await assert.rejects(upstream.call('eth_gasPrice'), ({ message }: Error) => /^(?!.*secret).*\*\*\*/s.test(message));
  }
});

slowTest('a reply may be longer if a header says so', async (t) => {
  const url = await urlThatFirstSays(t, 200, `${' '.repeat(65 << 20)}{"result":[]}`);

  assert.deepEqual(await requestLarge(requestsOf(url)!, { method: 'eth_getBlockReceipts' }, 66 << 20), []);
});

test('fees go before old blocks', async () => {
  const asked: string[] = [];
  const upstream = thatFirstThrows({ code: 429 }, asked);
  const old = upstream.logs({});
  await new Promise(setImmediate);
  await Promise.all([old, upstream.call('eth_gasPrice')]);

  assert.deepEqual(asked, ['eth_getLogs', 'eth_gasPrice', 'eth_getLogs']);
});

test("what a late poll finds goes to the filter's next poll", async () => {
  const upstream = thatFirstThrows({ status: 429, headers: new Headers({ 'retry-after': '30' }) });
  const { eth_getFilterChanges: poll } = deadlineMethods({ eth_getFilterChanges: () => upstream.logs({}) }, upstream);

  await assert.rejects(poll(['0x7']), /rate limit/);
  assert.deepEqual([await poll(['0x7']), await poll(['0x7'])], [2, 3]);
});

test("polls that overlap get a filter's changes in order", async () => {
  let millis = 0;
  const upstream = new Upstream({ request: async () => 0 }, 1, { ...hastyClock(), now: () => millis });
  let polls = 0;
  let release = (): void => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  const changes = async (): Promise<number> => (++polls === 1 ? released.then(() => 1) : polls);
  const { eth_getFilterChanges: poll } = deadlineMethods({ eth_getFilterChanges: changes }, upstream);

  const late = poll(['0x7']);
  millis = 4000;
  const overlapping = poll(['0x7']);
  millis = MAX_WAIT_MILLIS;
  upstream.requests.expire();
  release();

  await assert.rejects(late, /rate limit/);
  assert.deepEqual([await overlapping, await poll(['0x7'])], [1, 2]);
});

const POOL = `0x${'a1'.repeat(20)}`;
const DEPLOYED = 14_000_000;
const LATEST = 25_000_000;

/** The contract has a log in every thousandth block since its deployment. */
function longChain(named: string, { maxBlocks = Infinity, cutsAt = Infinity, data = '0x', timeouts = 0 } = {}) {
  const header = { ...new StoryChain({}, 23).tip.header.fields, number: quantity(LATEST) };
  const log = { address: POOL, topics: [], data, transactionIndex: '0x0', logIndex: '0x0' };
  const seen = { calls: 0, blocks: 0 };
  const request = async ({ method, params: [{ fromBlock, toBlock }] }: any): Promise<unknown> => {
    if (method !== 'eth_getLogs') {
      return header;
    }
    assert.ok(++seen.calls > timeouts, 'timed out');
    assert.ok(toBlock - fromBlock < maxBlocks, 'block range is too wide');
    seen.blocks += toBlock - fromBlock + 1;
    const logs = [];
    for (let at = Math.ceil(Math.max(fromBlock, DEPLOYED) / 1000) * 1000; at <= toBlock; at += 1000) {
      logs.push({ ...log, blockNumber: quantity(at), blockHash: word(0n), transactionHash: word(0n) });
    }
    return logs.slice(0, cutsAt);
  };
  const limits = {
    searchBlocks: 256,
    historyBlocks: 8192,
    blockMemory: 160,
    nullReceipts: false,
    publicLogs: logContractsOf([named]),
  };
  const chain = new HeaderChain(undefined, { hashOf: async () => undefined });
  const logs = new PublicLogs(new Upstream({ request }, 1), chain, limits);
  const count = async (first: number, last: number): Promise<number> =>
    (await logs.logs(new LogFilter({ address: POOL }), { first, last }, HeaderJson.parse(header)!, () => [])).length;
  return { seen, count };
}

slowTest('the whole chain takes few pages, also if results are cut off silently', async () => {
  const { seen, count } = longChain(POOL);

  assert.deepEqual([await count(0, LATEST), seen.calls], [11_001, 24]);
  assert.equal(await longChain(POOL, { cutsAt: 1000 }).count(0, LATEST), 11_001);
});

slowTest('a wallet that asks in its own pages fetches nothing twice', async () => {
  const { seen, count } = longChain(`${POOL}@${DEPLOYED}`, { maxBlocks: 10_000 });
  let found = await count(20_000_000, 20_000_999);
  assert.equal(seen.blocks, 1 << 16);
  for (let first = 0; first < LATEST; first += 500_000) {
    found += await count(first, first + 499_000);
  }

  assert.equal(found, 11_001);
  assert.ok(seen.blocks <= LATEST - DEPLOYED && seen.calls < 1360, JSON.stringify(seen));
});

test('a provider of tiny pages is refused soon', async () => {
  const { seen, count } = longChain(POOL, { maxBlocks: 10 });

  await assert.rejects(count(0, LATEST), /ADDRESS@BLOCK/);
  assert.ok(seen.calls < 20);
});

test('an upstream that hangs soon fails all searches that wait', async () => {
  const { seen, count } = longChain(POOL, { timeouts: 3 });

  await Promise.all([count(0, LATEST), count(0, LATEST)].map((search) => assert.rejects(search, /too slow/)));
  assert.equal(seen.calls, 3);
  assert.equal(await count(0, LATEST), 11_001);
});

slowTest('too many logs must be asked for in ranges', async () => {
  const { count } = longChain(POOL, { maxBlocks: 10_000, data: `0x${'00'.repeat(1 << 19)}` });

  await assert.rejects(count(DEPLOYED, LATEST), /several ranges/);
});

test('bad values of publicLogs are refused', () => {
  const parties: any = [['https://a.example'], ['https://b.example']];
  const upstream = 'http://127.0.0.1:1';
  for (const publicLogs of [POOL, [''], [7], [`${POOL}@`], [`${POOL}@0x10`], [POOL, `${POOL}@5`]] as any[]) {
    assert.throws(() => requireValid({ parties, upstream, publicLogs }), /publicLogs: (must|an address)/);
  }
  assert.throws(() => requireValid({ parties, publicLogs: [POOL] }), /publicLogs: needs 'upstream'/);
  requireValid({ parties, upstream, publicLogs: [POOL, POOL.toUpperCase()] });
});

test('cover traffic is refused beside what needs an upstream, and under the name of its flag', () => {
  const parties: any = [['https://a.example'], ['https://b.example']];

  assert.throws(() => requireValid({ parties, coverSeconds: 6, publicLogs: [POOL] }), /publicLogs: .*Leave one/);
  assert.throws(() => requireValid({ parties, cover: 6 } as any), /Use 'coverSeconds'/);
  assert.throws(() => requireValid({ parties, proxy: 'socks5h://127.0.0.1:9050' } as any), /Use 'tor'/);
  requireValid({ parties, coverSeconds: 6 });
});
