// What the wallet hands to a program is whole, and the program's own: no log is lost in silence, and no object shared.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setImmediate as settled, setTimeout as sleep } from 'node:timers/promises';
import { BrowserProvider } from 'ethers';
import { createPublicClient, custom } from 'viem';
import { ChainId } from '../src/wallet/head/chain-id.js';
import { WalletNode } from '../src/wallet/wallet-node.js';
import { slowTest } from './slow.js';
import { GENESIS_MILLIS, StoryChain } from './story/chain.js';
import { storyEvm } from './story/evm.js';
import { StoryParties } from './story/parties.js';
import { vectors } from './vectors.js';

const PAYMENT = vectors('wallet/story-body.json');
const HASH = '0x33469b22e9f636356c4160a87eb19df52b7412e8eac32a4a55ffe88ea8350788';
const HOUR_BLOCKS = 300;
const HOUR = Array.from({ length: HOUR_BLOCKS }, (_, i) => i + 2);
const LARGE = { filler: { data: 200_000 } };

/** Starts a wallet at block 1 of a chain that only the test moves. Its notes hold `room.chars` characters. */
async function start(t: TestContext, settings = {}) {
  const chain = new StoryChain({}, 21);
  let millis = 12_000;
  const clock = { now: () => millis, wallTime: () => GENESIS_MILLIS + millis, after: () => () => {} };
  const parties = Object.assign(new StoryParties(chain, clock.wallTime, async () => {}), { serve: true });
  parties.behaviour = { chainIds: [1, 1] };
  chain.mine({});
  const [heard, problems, relayed]: any[][] = [[], [], []];
  const kept = new Map<string, string>();
  const room = { chars: Infinity };
  const setItem = (key: string, value: string) => (assert.ok(value.length <= room.chars), kept.set(key, value));
  const peers = {
    chainId: new ChainId(undefined, parties),
    parties,
    headers: undefined,
    upstream: undefined,
    fallback: { request: async ({ method }: any) => (/_send/.test(method) ? (relayed.push(method), HASH) : '0x1') },
    evm: storyEvm(clock),
    notes: { getItem: (key: string) => kept.get(key) ?? null, setItem },
    notify: ({ result }: any) => void heard.push(result),
    report: (problem: Error) => void problems.push(problem),
    tell: () => {},
    warn: () => {},
  };
  const node = new WalletNode(peers, { publicContracts: 'none', timeoutMillis: 0, ...settings }, clock);
  t.after(() => node.close());
  /** Mines blocks while the wallet does nothing, and then gives it one tick. */
  const mine = async (count: number, plan = {}) => {
    Array.from({ length: count }).forEach(() => chain.mine(plan));
    millis += 12_000 * count;
    await node.tick();
    await settled();
  };
  await mine(0);
  const calls: string[] = [];
  const ethereum = {
    request: ({ method, params }: any): Promise<any> => node.request(method, params).finally(() => calls.push(method)),
  };
  const ask = (method: string, ...params: unknown[]) => ethereum.request({ method, params });
  return { ethereum, ask, mine, parties, heard, problems, relayed, calls, room, kept };
}

async function until(isDone: () => unknown, meanwhile = async () => {}): Promise<void> {
  while (!isDone()) {
    await meanwhile();
    await sleep(10);
  }
}

const numbersOf = (logs: any[]) => logs.map(({ blockNumber, number }) => Number(blockNumber ?? number));

for (const kind of ['logs', 'newHeads']) {
  test(`a subscription gets all ${kind} of an hour's sleep`, async (t) => {
    const { ask, mine, heard, problems } = await start(t);
    await ask('eth_subscribe', kind);

    await mine(HOUR_BLOCKS, { body: true });
    await mine(0);
    await mine(0);

    assert.deepEqual([numbersOf(heard), problems], [HOUR, []]);
  });
}

test('what the parties see after sleep does not depend on what a subscription matches', async (t) => {
  const seen = [];
  for (const address of ['a1', 'b2']) {
    const { ask, mine, parties } = await start(t);
    await ask('eth_subscribe', 'logs', { address: `0x${address.repeat(20)}` });
    await mine(HOUR_BLOCKS, { body: true });
    await mine(1);
    await mine(1);
    seen.push(parties.transcript);
  }

  assert.deepEqual(seen[0], seen[1]);
});

test('a subscription reports evicted blocks, and goes on', async (t) => {
  const { ask, mine, heard, problems } = await start(t, { blockMemory: 1 });
  const id = await ask('eth_subscribe', 'logs');

  await mine(8, LARGE);

  assert.deepEqual(problems[0].facts, { skipped: id });
  assert.match(problems[0].message, /has skipped blocks.*blockMemory/);
  assert.equal(numbersOf(heard).at(-1), 9);
});

test('a subscription ends with its chain, and says so', async (t) => {
  const { ask, mine, parties, problems } = await start(t);
  const id = await ask('eth_subscribe', 'newHeads');

  parties.behaviour = { chainIds: [5, 5] };
  await mine(1);

  assert.deepEqual(problems[0].facts, { skipped: id });
});

slowTest('a block with more logs than an answer takes comes whole, and goes whole in a reorg', async (t) => {
  const { ask, mine, heard, problems } = await start(t);
  await ask('eth_subscribe', 'logs');

  await mine(1, { filler: { logs: 64_000 } });
  await mine(1, { mine: '2b', on: '1' });

  assert.deepEqual([heard.length, problems], [128_000, []]);
  assert.ok(heard.every(({ logIndex, removed }, i) => Number(logIndex) === i % 64_000 && removed === i >= 64_000));
});

test("viem and ethers get all logs of an hour's sleep", async (t) => {
  const { ethereum, mine, calls } = await start(t);
  const [ofViem, ofEthers]: any[][] = [[], []];
  const client = createPublicClient({ transport: custom(ethereum), pollingInterval: 10 });
  const unwatch = client.watchEvent({ onLogs: (logs) => ofViem.push(...logs), onError: (error) => ofViem.push(error) });
  const provider = new BrowserProvider(ethereum, undefined, { pollingInterval: 10, cacheTimeout: -1 });
  t.after(() => (unwatch(), provider.destroy()));
  await provider.on({ address: `0x${'a1'.repeat(20)}` }, (log) => ofEthers.push(log));
  await until(() => calls.filter((method) => method === 'eth_newFilter').length === 2);

  await mine(HOUR_BLOCKS, { body: true });
  await until(
    () => [ofViem, ofEthers].every((logs) => numbersOf(logs).includes(HOUR.at(-1)!)),
    () => mine(1),
  );

  assert.deepEqual([numbersOf(ofViem), numbersOf(ofEthers)], [HOUR, HOUR]);
});

test('viem reports skipped blocks, and keeps its filter', async (t) => {
  const { ethereum, mine, calls, problems } = await start(t, { blockMemory: 1 });
  const [logs, errors]: any[][] = [[], []];
  const client = createPublicClient({ transport: custom(ethereum), pollingInterval: 10 });
  t.after(client.watchEvent({ onLogs: (some) => logs.push(...some), onError: (error) => errors.push(error) }));
  const filters = () => calls.filter((method) => method === 'eth_newFilter').length;
  await until(filters);

  await mine(8, LARGE);
  await until(() => numbersOf(logs).includes(9) || filters() > 1);

  assert.match(errors[0].message, /has skipped blocks/);
  assert.deepEqual([filters(), problems[0].facts], [1, { skipped: 'filter' }]);
});

function objectsOf(value: unknown): object[] {
  return typeof value === 'object' && value !== null ? [value, ...Object.values(value).flatMap(objectsOf)] : [];
}

test('no two answers or events share an object', async (t) => {
  const { ask, mine, heard } = await start(t);
  await ask('eth_subscribe', 'logs');
  await ask('eth_sendRawTransaction', PAYMENT.rawTransaction);
  const answers = [await ask('eth_getTransactionByHash', HASH), await ask('eth_getTransactionByHash', HASH)];
  await mine(1, { body: true });
  await mine(40);

  for (let i = 0; i < 2; i++) {
    const receipt = await ask('eth_getTransactionReceipt', HASH);
    answers.push(receipt, await ask('eth_getBlockByHash', receipt.blockHash, false));
    answers.push(await ask('eth_getBlockByNumber', '0x2', true), await ask('eth_getLogs', { fromBlock: '0x2' }));
  }

  const objects = [...answers, ...heard].flatMap(objectsOf);
  assert.equal(new Set(objects).size, objects.length);
});

test('a request takes its parameters as they are when it is made', async (t) => {
  const { ask, mine } = await start(t);
  await mine(1, { body: true });
  const filter = { address: [`0x${'a1'.repeat(20)}`] };

  const logs = ask('eth_getLogs', filter);
  filter.address[0] = `0x${'b2'.repeat(20)}`;

  assert.equal((await logs).length, 1);
});

for (const [method, parameter] of [
  ['eth_sendRawTransaction', PAYMENT.rawTransaction],
  ['eth_sendTransaction', { from: `0x${'a1'.repeat(20)}` }],
]) {
  test(`${method} sends nothing until the notes have room for the accepted transaction`, async (t) => {
    const { ask, relayed, room, kept } = await start(t);

    for (room.chars = 0; relayed.length === 0; room.chars += 50) {
      await ask(method, parameter).catch(({ message }) => assert.match(message, /was not sent/));
    }

    assert.equal(JSON.parse(kept.get('morphogen-sent-1')!)[0].isAccepted, true);
  });
}
