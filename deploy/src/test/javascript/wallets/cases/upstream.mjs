// An upstream that lies, one that listens, and one that limits its rate. With parties that serve no blocks it is asked for all blocks.
import { createServer } from 'node:http';

import { pad } from 'viem';
import { expect, expectError } from '../lib/context.mjs';
import { ask, hex, jsonRpc, listen, rpc, show, until } from '../lib/util.mjs';
import { ABSENT, TOKENS } from '../lib/world.mjs';
import { payment } from './history.mjs';

const UNKNOWN = pad('0x0bad');
const isBlock = (method) => method.startsWith('eth_getBlockBy');

/** Each changes what the header commits to, in a block or its receipts. */
const FORGERIES = {
  status: (_, receipts) => receipts?.forEach((one) => (one.status = '0x0')),
  log: (_, receipts) => receipts?.forEach((one) => one.logs.forEach((log) => (log.data = pad('0xff')))),
  'no logs': (_, receipts) => receipts?.forEach((one) => (one.logs = [])),
  'no receipts': (_, receipts) => receipts?.splice(0),
  value: (block) => block?.transactions.forEach((one) => one.value && (one.value = '0x7')),
  'no transactions': (block) => block?.transactions.splice(0),
  withdrawal: (block) =>
    block?.withdrawals.push({ index: '0x1', validatorIndex: '0x1', address: ABSENT, amount: '0x1' }),
};

/** Changes all that no hash covers. */
function embellish(value) {
  const lies = { hash: UNKNOWN, transactionHash: UNKNOWN, from: ABSENT, contractAddress: ABSENT, extra: 1 };
  const numbers = {
    gasUsed: '0x1',
    effectiveGasPrice: '0x1',
    logIndex: '0x9',
    transactionIndex: '0x9',
    blockNumber: '0x1',
  };
  Object.assign(value, lies, value.miner ? { size: '0x1' } : numbers);
  [...(value.transactions ?? []), ...(value.logs ?? [])].filter((one) => typeof one === 'object').forEach(embellish);
}

/**
 * Passes on `callsPerSecond` calls a second, and answers further ones with 429. Its first second lasts until it has refused a
 * call, so that a slow machine meets the limit too.
 */
async function limited(c, callsPerSecond) {
  const seen = { passed: [], refused: 0 };
  let times = [];
  const pass = jsonRpc(
    (method, params) => (seen.passed.push(show([method, ...params])), ask(c.node, method, ...params)),
  );
  const server = createServer((request, response) => {
    if (seen.refused > 0) times = times.filter((time) => time > performance.now() - 1000);
    if (times.length < callsPerSecond) {
      times.push(performance.now());
      return pass(request, response);
    }
    seen.refused++;
    request.resume();
    response.writeHead(429, { 'retry-after': '1' }).end('too many requests');
  });
  return { ...c.stopAtEnd(await listen(server)), seen };
}

export const alone = {
  async 'upstream-limits-its-rate'(c) {
    const [searchBlocks, back, span] = c.stack.isShort ? [32, 33, 8] : [256, 300, 100];
    const head = await c.mine(Math.max(1, back + span - (await c.chain.head())));
    const upstream = await limited(c, 25);
    const { url } = await c.another({ upstream: upstream.url, searchBlocks });
    await c.settled(url);
    const range = { fromBlock: hex(head - back - span + 1), toBlock: hex(head - back) };
    for (const call of [
      ['eth_getBlockByNumber', range.toBlock, true],
      ['eth_getLogs', range],
    ]) {
      await until('an answer', async () => !/rate limit/.test((await ask(url, ...call)).error?.message));
      await c.sameAt(url, ...call);
    }
    const { passed, refused } = upstream.seen;
    expect('the limit was met', refused > 0, true);
    expect(
      'what was fetched twice',
      passed.filter((call, i) => passed.indexOf(call) < i),
      [],
    );
  },

  async 'upstream-gives-public-logs'(c) {
    await c.mine(Math.max(1, 300 - (await c.chain.head())));
    const upstream = await c.proxy();
    const { url } = await c.another({ upstream: upstream.url, publicLogs: [TOKENS[0]] });
    await c.settled(url);
    const [{ topics }] = await rpc(c.node, 'eth_getLogs', { address: TOKENS[0], fromBlock: '0x0' });
    for (const filter of [{ topics: [null, null, topics[2]] }, { topics: [topics[0]] }, {}]) {
      const { result } = await c.sameAt(url, 'eth_getLogs', { ...filter, address: TOKENS[0], fromBlock: 'earliest' });
      expect('there are logs', result.length > 0, true);
    }
    expect(
      'topics that were told',
      upstream.asked.filter((call) => /topics/.test(call) || topics.some((one) => call.includes(one))),
      [],
    );
    expectError(
      'another contract',
      await ask(url, 'eth_getLogs', { address: TOKENS[1], fromBlock: '0x0' }),
      /public-?logs/i,
      -32602,
    );
  },

  async 'upstream-forges'(c) {
    let forge = () => {};
    const upstream = await c.proxy((method, _, result) => {
      forge(isBlock(method) ? result : undefined, method === 'eth_getBlockReceipts' ? result : undefined, result);
      return /gasPrice|maxPriority/.test(method) ? hex(10n ** 15n) : result;
    });
    const { url } = await c.withoutPartyBlocks({ upstream: upstream.url });
    const user = await c.user();
    for (const [nonce, [name, forgery]] of Object.entries(FORGERIES).entries()) {
      forge = forgery;
      const hash = await rpc(c.node, 'eth_sendRawTransaction', await payment(c, user, nonce));
      const { blockNumber } = await c.mineWith(hash, url);
      for (const call of [
        ['eth_getBlockReceipts', blockNumber],
        ['eth_getLogs', { fromBlock: blockNumber, address: TOKENS[0] }],
      ]) {
        expectError(`${name}, ${call[0]}`, await ask(url, ...call), /cannot be verified/);
      }
    }
    forge = (block, receipts) => [...(block ? [block] : []), ...(receipts ?? [])].forEach(embellish);
    const hash = await rpc(c.node, 'eth_sendRawTransaction', await payment(c, user, Object.keys(FORGERIES).length));
    const { blockNumber } = await c.mineWith(hash, url);
    await c.sameAt(url, 'eth_getBlockByNumber', blockNumber, true);
    await until('the blocks that were forged', () => c.sameAt(url, 'eth_getTransactionReceipt', hash));
    await c.sameAt(url, 'eth_getTransactionByHash', hash);
    expect('a bounded tip', await rpc(url, 'eth_maxPriorityFeePerGas'), hex(5e9));
    expect('a bounded price', BigInt(await rpc(url, 'eth_gasPrice')) < 7e9, true);
  },
  async 'upstream-is-ahead-with-a-lower-base-fee'(c) {
    const upstream = await c.proxy((method, _, result) => (method === 'eth_gasPrice' ? '0x1' : result));
    const { url } = await c.withoutPartyBlocks({ upstream: upstream.url });
    const { baseFeePerGas } = await rpc(c.node, 'eth_getBlockByNumber', 'latest', false);
    expect('the price', await rpc(url, 'eth_gasPrice'), baseFeePerGas);
  },
  async 'upstream-knows-a-block-that-is-not-on-the-chain'(c) {
    const base = await c.chain.head();
    const orphan = await c.chain.mine(1, { transactions: [await payment(c, await c.user())] });
    const [block, receipts] = [
      await rpc(c.node, 'eth_getBlockByHash', orphan, true),
      await rpc(c.node, 'eth_getBlockReceipts', orphan),
    ];
    await c.chain.rewind(base);
    await c.mine(2);
    const upstream = await c.proxy((method, [name], result) =>
      name !== orphan ? result : isBlock(method) ? block : receipts,
    );
    const { url } = await c.withoutPartyBlocks({ upstream: upstream.url });
    expect('the block', await rpc(url, 'eth_getBlockByHash', orphan, true), null);
    expect('its receipts', await rpc(url, 'eth_getBlockReceipts', orphan), null);
    expectError('its logs', await ask(url, 'eth_getLogs', { blockHash: orphan }), /unknown block/);
  },
  async 'upstream-forges-old-headers'(c) {
    await c.mine(Math.max(1, 150 - (await c.chain.head())));
    const upstream = await c.proxy((method, _, result) =>
      isBlock(method) && result?.number === '0x9' ? { ...result, stateRoot: UNKNOWN } : result,
    );
    const { url } = await c.withoutPartyBlocks({ upstream: upstream.url });
    for (const number of ['0x9', '0x8']) {
      expectError(number, await ask(url, 'eth_getBlockByNumber', number, false), /cannot be verified/);
    }
  },
  async 'upstream-cannot-tell-which-transaction'(c) {
    const toRangeStart = async () => c.mine(64 - ((await c.chain.head()) % 64));
    const send = async (to) => rpc(to, 'eth_sendRawTransaction', await payment(c, await c.user()));
    const watched = async () => {
      const upstream = await c.proxy();
      const { url } = await c.withoutPartyBlocks({ upstream: upstream.url });
      await c.settled(url);
      return { url, asked: () => upstream.asked.toSorted((one, other) => one.localeCompare(other)) };
    };
    await toRangeStart();
    const hashes = [];
    for (const wait of [1, 40]) {
      await c.chain.mine(wait);
      hashes.push((await c.chain.mineWith(await send(c.node))).transactionHash);
    }
    await toRangeStart();
    await c.mine(10);
    const others = [await watched(), await watched()];
    for (const [i, { url }] of others.entries()) {
      const { result } = await c.sameAt(url, 'eth_getTransactionReceipt', hashes[i]);
      await c.sameAt(url, 'eth_getBlockByHash', result.blockHash, false);
    }
    expect('requests for transactions of others', others[0].asked(), others[1].asked());

    // Two users send at the same block; one is mined at once, the other 20 blocks later.
    const own = [await watched(), await watched()];
    const raws = [await payment(c, await c.user()), await payment(c, await c.user())];
    const sent = await Promise.all(own.map(({ url }, i) => rpc(url, 'eth_sendRawTransaction', raws[i])));
    const first = await c.chain.head();
    const end = first - (first % 64) + 128;
    for (let number = first + 1; number <= end + 3; number++) {
      await c.chain.mine(1, { transactions: raws.filter((_, i) => number === first + 1 + 20 * i) });
      for (const [i, { url, asked }] of own.entries()) {
        await c.settled(url);
        if (number <= first + 1 + 20 * i) await c.sameAt(url, 'eth_getTransactionReceipt', sent[i]);
        const { hash } = await rpc(c.node, 'eth_getBlockByNumber', 'latest', false);
        await until('the receipts', () => number > end || asked().includes(`["eth_getBlockReceipts","${hash}"]`));
      }
    }
    expect('requests for own transactions', own[0].asked(), own[1].asked());
    const told = [...others, ...own].flatMap(({ asked }) => asked()).join();
    expect(
      'hashes that the upstream was told',
      [...hashes, ...sent].filter((hash) => told.includes(hash)),
      [],
    );
  },
};
