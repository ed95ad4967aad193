// Accounts, storage and the one latest block.
import { pad } from 'viem';
import { WebSocket } from 'ws';
import { bundle } from '../lib/bundle.mjs';
import { expect, expectError } from '../lib/context.mjs';
import { accountOf, ask, hex, post, rpc } from '../lib/util.mjs';
import { ABSENT, balanceSlot, TOKENS } from '../lib/world.mjs';

const alice = accountOf(0).address;

export const reads = {
  async 'state-accounts'(c) {
    const accounts = [alice, ABSENT, accountOf('delegated').address, TOKENS[3]];
    const methods = ['eth_getBalance', 'eth_getTransactionCount', 'eth_getCode'];
    await Promise.all([
      ...accounts.flatMap((address) => methods.map((method) => c.same(method, address, 'latest'))),
      c.same('eth_getStorageAt', TOKENS[1], balanceSlot(alice), 'latest'),
      c.same('eth_getStorageAt', TOKENS[1], '0x2', 'latest'),
      c.same(
        'eth_getStorageValues',
        { [TOKENS[1]]: [pad('0x2'), balanceSlot(alice)], [ABSENT]: [pad('0x0')] },
        'latest',
      ),
      c.same('eth_getProof', TOKENS[1], ['0x02', balanceSlot(alice), '0x7'], 'latest'),
    ]);
  },
  // These tables are too small for the client to choose folds, so it is made to take one for each key,
  // within the protocol's limits: from Amsterdam on, one code takes 33 keys.
  async 'provider-folds'(c) {
    const { connect } = await bundle(c.stack, 'client', "export * from './index.js';");
    const client = await connect({ parties: c.stack.parties, webSocket: WebSocket });
    c.atEnd(() => client.close());
    let folded = 0;
    client.lookups.chooseFolds = (lookups, _rows, rowBytes) =>
      rowBytes >= 2048 && lookups <= 32 ? (folded++, lookups) : 0;
    const { number } = await c.settled();
    const [address, slot] = [TOKENS[1].toLowerCase(), balanceSlot(alice)];

    const { accounts, codes } = await client.wave(number, {
      shape: { accounts: 4, slots: 4, codes: 1 },
      leaves: [{ address, slots: [slot] }],
      codes: [address],
    });

    expect('folds were offered', folded > 0, true);
    expect('code', [...codes.values()], [await rpc(c.node, 'eth_getCode', address, hex(number))]);
    const balance = await rpc(c.node, 'eth_getStorageAt', address, slot, hex(number));
    expect('slot', accounts.get(address).storageProof[0].value, BigInt(balance));
  },
  async 'state-block-objects'(c) {
    const { number, hash } = await rpc(c.node, 'eth_getBlockByNumber', hex((await c.chain.head()) - 1), false);
    for (const block of [number, { blockNumber: number }, { blockHash: hash, requireCanonical: true }]) {
      await c.same('eth_getBalance', alice, block);
    }
  },
  async 'state-batch-of-100'(c) {
    const params = (id) => [accountOf(id).address, 'latest'];
    const calls = Array.from({ length: 100 }, (_, id) => ({
      jsonrpc: '2.0',
      id,
      method: 'eth_getBalance',
      params: params(id),
    }));
    expect('answers', await post(c.url, calls), await post(c.node, calls));
  },
  async 'harmless-methods'(c) {
    const { blockNumber, blockHash } = await rpc(c.node, 'eth_getTransactionReceipt', c.oldTransaction);
    for (const call of [
      ['eth_chainId'],
      ['net_version'],
      ['net_listening'],
      ['eth_getBlockTransactionCountByNumber', blockNumber],
      ['eth_getBlockTransactionCountByHash', blockHash],
      ['eth_getUncleCountByBlockNumber', blockNumber],
      ['eth_getTransactionByBlockNumberAndIndex', blockNumber, '0x0'],
      ['eth_getTransactionByBlockHashAndIndex', blockHash, '0x0'],
      ['eth_getTransactionByBlockHashAndIndex', blockHash, '0x1'],
    ]) {
      await c.same(...call);
    }
    expect('eth_syncing', await rpc(c.url, 'eth_syncing'), false);
  },
  async 'refused-methods'(c) {
    for (const method of ['txpool_content', 'debug_traceCall', 'eth_newPendingTransactionFilter']) {
      expectError(
        method,
        await ask(c.url, method),
        RegExp(`^the method ${method} does not exist/is not available: `),
        -32601,
      );
    }
  },
};

/** More blocks than the parties' window has. */
const BEYOND_WINDOW = 135;

export const alone = {
  async 'state-outside-the-window'(c) {
    await c.mine(Math.max(1, BEYOND_WINDOW - (await c.chain.head())));
    for (const block of ['0x1', 'earliest', hex((await c.chain.head()) + 1000)]) {
      expectError(block, await ask(c.url, 'eth_getBalance', alice, block), /outside the parties' window/);
      expectError(
        block,
        await ask(c.url, 'eth_call', c.probeCall('blockNumber'), block),
        /outside the parties' window/,
      );
    }
  },
  async 'one-latest-block'(c) {
    for (let i = 0; i < 3; i++) {
      const number = await c.mine();
      const block = Number((await rpc(c.url, 'eth_getBlockByNumber', 'latest', false)).number);
      const call = Number(await rpc(c.url, 'eth_call', c.probeCall('blockNumber'), 'latest'));
      expect("the block 'latest', and block.number of a call", [block, call], [number, number]);
      await c.same('eth_call', c.probeCall('blockNumber'), hex(number - 2));
    }
  },
  /** geth finalizes nothing without a consensus client, and these parties name no block. So a proxy does. */
  async 'state-finalized'(c) {
    const head = await c.mine(Math.max(1, BEYOND_WINDOW - (await c.chain.head())));
    const tags = { safe: hex(head - 2), finalized: hex(head - BEYOND_WINDOW + 1) };
    const upstream = await c.proxy((_, [name], result) =>
      name in tags ? rpc(c.node, 'eth_getBlockByNumber', tags[name], false) : result,
    );
    const { url } = await c.withoutPartyBlocks({ upstream: upstream.url });
    expect('safe', await rpc(url, 'eth_call', c.probeCall('blockNumber'), 'safe'), pad(tags.safe));
    expectError('state', await ask(url, 'eth_getBalance', alice, 'finalized'), /finalized block, \d+, is outside/);
    const right = await rpc(c.node, 'eth_getBlockByNumber', tags.finalized, false);
    expect('block', await rpc(url, 'eth_getBlockByNumber', 'finalized', false), right);
  },
  async 'stale-latest'(c) {
    const { timestamp, number } = await rpc(c.node, 'eth_getBlockByNumber', 'latest', false);
    const endpoint = await c.another({ maxAgeSeconds: Math.floor(Date.now() / 1000) - Number(timestamp) - 3600 });
    const { url } = endpoint;
    for (const call of [['eth_blockNumber'], ['eth_getBalance', alice], ['eth_call', c.probeCall('sender')]]) {
      expectError(call[0], await ask(url, ...call), /has stalled/);
    }
    expect('eth_syncing', (await rpc(url, 'eth_syncing')).currentBlock, number);
    await c.sameAt(url, 'eth_getBalance', alice, number);
    await c.chain.mine(1, { seconds: 7200 });
    await c.settled(url);
    expect('eth_syncing', await rpc(url, 'eth_syncing'), false);
  },
  async 'source-of-headers'(c) {
    let newest = await c.chain.head();
    const lagging = await c.proxy(async (method, [name], result) => {
      if (name === 'latest') return rpc(c.node, method, hex(newest), false);
      return Number(result?.number) > newest ? null : result;
    });
    const { url } = await c.another({ headers: lagging.url });
    const user = await c.user();
    const hash = await c.wallet(user, url).sendTransaction({ to: ABSENT.replace(/ab$/, 'cd'), value: 1n });
    const { blockNumber } = await c.mineWith(hash);
    expect('latest', await rpc(url, 'eth_blockNumber'), hex(newest));
    expect('nonce', await rpc(url, 'eth_getTransactionCount', user.address, 'latest'), '0x0');
    expect('receipt', await rpc(url, 'eth_getTransactionReceipt', hash), null);
    expect('block', await rpc(url, 'eth_getBlockByNumber', blockNumber, false), null);
    newest = Number(blockNumber);
    await c.settled(url);
    await c.sameAt(url, 'eth_getTransactionReceipt', hash);
  },
  async 'source-on-another-chain'(c) {
    const head = await c.chain.head();
    // It shares all but the newest two blocks.
    const other = await c.proxy((method, _, result) => {
      if (!(Number(result?.number) > head - 2)) return result;
      return method === 'eth_getBlockByHash' ? null : { ...result, hash: pad('0x07') };
    });
    const { url } = await c.another({ headers: other.url });
    const calls = [
      ['eth_blockNumber'],
      ['eth_getBalance', alice, 'latest'],
      ['eth_getCode', TOKENS[0], hex(head)],
      ['eth_call', c.probeCall('sender')],
      ['eth_getBlockByNumber', 'latest', false],
      ['eth_getTransactionReceipt', c.oldTransaction],
    ];
    await Promise.all(
      calls.map(async (call) => expectError(call[0], await ask(url, ...call), /parties have a different block/)),
    );
  },
};
