import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test, type TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import type { Requests } from '../src/view/headers.js';
import { requestsOf } from '../src/wallet/rpc/node-requests.js';

/** Returns a node on loopback that answers every call with this text, compressed. */
async function nodeThatSays(t: TestContext, text: string, status = 200): Promise<Requests> {
  const body = gzipSync(text, { level: 1 });
  const server = createServer((_, response) => response.writeHead(status, { 'content-encoding': 'gzip' }).end(body));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const node = requestsOf(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  assert.ok(node);
  return node;
}

const RECEIPTS = { method: 'eth_getBlockReceipts', params: [] };

for (const [what, result, words] of [
  ['huge', () => `"${'a'.repeat(64 << 20)}"`, /longer than/],
  ['full of values', () => `[${'{},'.repeat(3_000_000)}{}]`, /values/],
  ['deeply nested', () => '['.repeat(64) + ']'.repeat(64), /nested/],
] as const)
  test(`a reply that is ${what} is refused`, async (t) => {
    const node = await nodeThatSays(t, `{"result":${result()}}`);

    await assert.rejects(node.request(RECEIPTS), words);
  });

test('the reply to a transaction must be small, and its refusal has no code that would say it was not sent', async (t) => {
  const node = await nodeThatSays(t, `{"result":"${'a'.repeat(32 << 10)}"}`);

  await assert.rejects(
    node.request({ method: 'eth_sendRawTransaction', params: ['0x'] }),
    (error: Error) => /longer than/.test(error.message) && !('code' in error),
  );
});

test('a read is repeated once if the connection closes without a reply', async (t) => {
  let hangUps = 1;
  const server = createServer((_, response) => (hangUps-- > 0 ? response.destroy() : response.end('{"result":"0x1"}')));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const node = requestsOf<Requests>(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)!;
  assert.equal(await node.request(RECEIPTS), '0x1');

  hangUps = 3;
  await assert.rejects(node.request(RECEIPTS));
  await assert.rejects(node.request({ method: 'eth_sendRawTransaction', params: ['0x'] }));
  assert.equal(hangUps, 0);
});

test('as many logs as 60 million gas pay for pass, also several times at once', async (t) => {
  const hash = `0x${'ab'.repeat(32)}`;
  const log = {
    address: hash.slice(0, 42),
    topics: [],
    data: '0x',
    blockNumber: '0x17a2d23',
    transactionHash: hash,
    transactionIndex: '0x0',
    blockHash: hash,
    blockTimestamp: '0x69cb0f2f',
    logIndex: '0x26930',
    removed: false,
  };
  const node = await nodeThatSays(t, JSON.stringify({ result: [{ logs: Array(158_000).fill(log) }] }));
  const count = async (): Promise<unknown> => (await node.request(RECEIPTS))[0].logs.length;

  assert.deepEqual(await Promise.all([count(), count()]), [158_000, 158_000]);
});

test('brackets and quotes in a string are no structure', async (t) => {
  const result = ['\\', `"${'[{,'.repeat(50_000)}\\"€`.repeat(3)];
  const node = await nodeThatSays(t, JSON.stringify({ result }));

  assert.deepEqual(await node.request(RECEIPTS), result);
});

test("a node's error keeps its code, and what is no JSON-RPC is told by its status", async (t) => {
  const refusing = await nodeThatSays(t, '{"error":{"code":3,"message":"no","data":"0x01"}}');
  await assert.rejects(refusing.request(RECEIPTS), { code: 3, message: 'no', data: '0x01' });

  for (const text of ['<html>', 'null']) {
    await assert.rejects((await nodeThatSays(t, text, 502)).request(RECEIPTS), /status 502/);
  }
});
