// What a wallet pays when it comes back, and what its subscribers hear.
import { createHash } from 'node:crypto';
import { JsonRpcProvider, WebSocketProvider } from 'ethers';
import { createPublicClient, http, toHex, webSocket } from 'viem';
import { expect } from '../lib/context.mjs';
import { callOf, HOLDER, portfolioWorld, sent } from '../lib/portfolio-world.mjs';
import { hex, rpc, until } from '../lib/util.mjs';
import { PAYEE, TOKENS } from '../lib/world.mjs';
import { payment } from './history.mjs';

const SLEPT_BLOCKS = 140;
const MAX_RATIO = 1.2;
const HOUR_BLOCKS = 300;

/** Has viem and ethers watch a token at an endpoint, each by polls and by a subscription. Returns what each hears. */
async function watch(c, kind, endpoint) {
  const ws = endpoint.url.replace('http', 'ws');
  const all = [];
  const listener = (library) => all[all.push({ kind, library, endpoint, blocks: [], errors: [] }) - 1];
  // A provider is called without a time limit. Behind the tests' server, it cannot learn that a poll was abandoned.
  const viemPolls = http(endpoint.url, kind === 'provider' ? { timeout: 0 } : {});
  for (const [name, transport] of Object.entries({ viemPolls, viemSubscribes: webSocket(ws) })) {
    const { blocks, errors } = listener(name);
    const client = createPublicClient({ transport, pollingInterval: 500 });
    const onLogs = (logs) => blocks.push(...logs.map((log) => Number(log.blockNumber)));
    const unwatch = client.watchEvent({
      address: TOKENS[0],
      onLogs,
      onError: ({ message }) => errors.push(message),
    });
    const socket = await client.transport.getRpcClient?.();
    c.atEnd(() => (socket ? socket.close() : unwatch()));
  }
  const ethersPolls = new JsonRpcProvider(endpoint.url, undefined, { pollingInterval: 500 });
  for (const [name, provider] of Object.entries({ ethersPolls, ethersSubscribes: new WebSocketProvider(ws) })) {
    const { blocks, errors } = listener(name);
    await provider.on('error', ({ message }) => errors.push(message));
    await provider.on({ address: TOKENS[0] }, (log) => blocks.push(log.blockNumber));
    c.atEnd(() => provider.destroy());
  }
  return all;
}

/** Starts a watched endpoint of each kind. `sleep` runs a task while they see no block, and `pay` mines one with a log. */
async function watched(c, settings) {
  const lastViews = [];
  let isAsleep = false;
  const parties = await c.parties({
    view: (view, party) => (isAsleep ? Object.assign(view, lastViews[party]) : (lastViews[party] = view)),
  });
  const watchers = [];
  for (const kind of c.stack.kinds) {
    const endpoint = await c.another({ ...parties.options, ...settings }, kind);
    await c.settled(endpoint.url);
    watchers.push(...(await watch(c, kind, endpoint)));
  }
  const user = await c.user();
  let nonce = 0;
  const pay = async () => {
    await c.chain.mine(1, { transactions: [await payment(c, user, nonce++)] });
    return c.chain.head();
  };
  // No library tells when its watch has begun.
  await until('a log at each library', async () => {
    await pay();
    await c.settled();
    return watchers.every(({ blocks }) => blocks.length > 0);
  });
  const sleep = async (task) => {
    isAsleep = true;
    await task();
    await c.settled();
    isAsleep = false;
  };
  return { watchers, pay, sleep };
}

const hasGap = ({ errors }) => errors.some((message) => message.includes('has skipped blocks'));

export const closing = {
  async 'sleep-through-evicted-blocks-is-reported'(c) {
    const { watchers, sleep } = await watched(c, { blockMemory: 1 });
    const stranger = await c.user();
    const data = toHex(createHash('shake128', { outputLength: 100_000 }).digest());
    const large = { to: PAYEE, data, chainId: 1, gas: 10_000_000n, maxFeePerGas: 2n * 10n ** 9n };

    await sleep(async () => {
      for (let nonce = 0; nonce < 14; nonce++) {
        await c.chain.mine(1, { transactions: [await stranger.signTransaction({ ...large, nonce })] });
      }
    });

    for (const watcher of watchers) {
      const { kind, library, endpoint, errors } = watcher;
      // ethers only prints a failed poll, and the provider has no socket of its own: there the wallet tells the user.
      const isTold = async () => (await (endpoint.printed ?? endpoint.told)()).includes('has skipped blocks');
      const signs = {
        viemPolls: () => hasGap(watcher),
        viemSubscribes: kind === 'gateway' && (() => errors.some((message) => message.includes('closed'))),
        ethersSubscribes: kind === 'gateway' && (() => hasGap(watcher)),
      };
      await until(`the error for ${library} at the ${kind}`, signs[library] || isTold, 60_000);
    }
  },

  async 'sleep-loses-no-log'(c) {
    const { watchers, pay, sleep } = await watched(c, {});
    const first = (await c.chain.head()) + 1;

    await sleep(async () => {
      for (let i = 0; i < HOUR_BLOCKS; i += 10) {
        await pay();
        await c.chain.mine(9);
      }
    });
    const last = await pay();
    await until('the last log', async () => {
      // ethers polls once for each new block.
      await c.mine();
      return watchers.every(({ blocks }) => blocks.includes(last));
    });

    const logs = await rpc(c.node, 'eth_getLogs', { address: TOKENS[0], fromBlock: hex(first) });
    const right = logs.map(({ blockNumber }) => Number(blockNumber));
    expect('logs on the chain', right.length, HOUR_BLOCKS / 10 + 1);
    for (const { kind, library, blocks } of watchers) {
      const heard = blocks.filter((number) => number >= first);
      expect(`${library} at the ${kind}`, heard, right);
    }
  },
};

export const alone = {
  async 'restart-with-remembered-values'(c) {
    const world = portfolioWorld(c);
    const tokens = world.tokens.slice(0, 200);
    const wavesAfterRead = async (endpoint) => {
      await c.settled(endpoint.url);
      await c.sameAt(endpoint.url, 'eth_call', world.balances(HOLDER, tokens), 'latest');
      return endpoint.waves();
    };
    // The parties' first block is no multiple of 32, and they serve no state diff from before it.
    await c.mine(32);
    const remembering = { rememberValues: true, flags: ['--remember-values'] };
    const endpoint = await c.another({ ...remembering, publicContracts: [world.checker, ...tokens] });
    expect('waves at first', (await wavesAfterRead(endpoint)) > 0, true);

    await endpoint.stop();
    await sent(c, await c.user(), callOf(tokens[3], world.Token, 'give', HOLDER, 1));
    await c.mine(9);

    expect('waves after the restart', await wavesAfterRead(c.stopAtEnd(await endpoint.again())), 0);
  },

  async 'sleep-costs-no-more-than-a-first-read'(c) {
    const world = portfolioWorld(c);
    const tokens = world.tokens.slice(0, 20);
    const lastViews = [];
    let isAsleep = false;
    let bytes = 0;
    const parties = await c.parties({
      // The wallet sees no block for a long time, and still counts as in use, as with a monotonic clock that stops.
      view: (view, party) => (isAsleep ? Object.assign(view, lastViews[party]) : (lastViews[party] = view)),
      ReadPlain: ({ keys }) => keys.flatMap(({ items }) => items).forEach((item) => (bytes += item.length)),
      Query(_, { size }) {
        bytes += size;
        return ({ outcome }) => outcome.value?.ways?.forEach(({ rows }) => (bytes += rows.length));
      },
    });
    /** Returns the bytes of all lookups and plain reads since the last such read. */
    const read = async (endpoint) => {
      await c.settled(endpoint.url);
      await c.sameAt(endpoint.url, 'eth_call', world.balances(HOLDER, tokens), 'latest');
      await endpoint.waves();
      const used = bytes;
      bytes = 0;
      return used;
    };
    const endpoint = await c.another({ ...parties.options, publicContracts: [world.checker, ...tokens] });
    const first = await read(endpoint);

    isAsleep = true;
    await c.mine(SLEPT_BLOCKS - 1);
    isAsleep = false;
    await c.mine();
    const afterSleep = await read(endpoint);
    await endpoint.stop();
    const afterRestart = await read(c.stopAtEnd(await endpoint.again()));

    const seen = `${first} bytes at first, ${afterSleep} after sleep, ${afterRestart} after a restart`;
    console.log(seen);
    expect(seen, first > 0 && Math.max(afterSleep, afterRestart) <= MAX_RATIO * first, true);
  },
};
