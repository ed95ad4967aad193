// Parties that lie about change lists and blocks, or watch who needs them.
import { expect, expectError } from '../lib/context.mjs';
import { emptyList, stateEmptyLists, withoutChainFacts } from '../lib/party-proxy.mjs';
import { ask, hex, rpc, show, sleep, until } from '../lib/util.mjs';
import { balanceSlot, PAYEE, TOKENS } from '../lib/world.mjs';
import { payment } from './history.mjs';

/** Longer than a client waits for a list. */
const DELAY_MILLIS = 4000;
/** Finality lags by 64 to 95 slots on mainnet. */
const MAINNET_LAG = 95;

/** Returns a wallet that watches a payer. `pay` makes a block that changes all that it watches. */
async function watching(c, endpoint) {
  const user = await c.user();
  const watched = [
    ['eth_getBalance', user.address],
    ['eth_getTransactionCount', user.address],
    ['eth_getStorageAt', TOKENS[0], balanceSlot(user.address)],
  ];
  const compare = () => Promise.all(watched.map((call) => c.sameAt(endpoint.url, ...call, 'latest')));
  let nonce = 0;
  await c.settled(endpoint.url);
  await compare();
  return {
    user,
    compare,
    async pay() {
      await c.chain.mine(1, { transactions: [await payment(c, user, nonce++)] });
      await c.settled(endpoint.url);
    },
    /** Returns whether the right values after a payment took lookups. */
    async needsLookups() {
      const before = await endpoint.waves();
      await this.pay();
      await compare();
      return (await endpoint.waves()) > before;
    },
  };
}

export const alone = {
  async 'two-names-tell-the-chain'(c) {
    const { options } = await c.parties({ view: (view) => void (view.chainId = 5n) });
    const { url } = await c.another({ ...options, areNamesSwapped: true });
    expect('the chain id', await rpc(url, 'eth_chainId'), '0x5');
    await c.settled(url);
    await c.sameAt(url, 'eth_getBalance', PAYEE, 'latest');
    expectError('sending', await ask(url, 'eth_sendRawTransaction', '0x00'), /The relay states chain id 1, but 5/);
  },
  async 'lists-falsified'(c) {
    if (c.stack.fork !== 'osaka') return;
    const { options, lies } = await c.parties();
    const endpoint = await c.another(options);
    const wallet = await watching(c, endpoint);
    const ways = {
      falsified: (_, { hash }) => emptyList(hash),
      withheld: () => undefined,
      ...(!c.stack.isShort && { delayed: (right) => sleep(DELAY_MILLIS).then(() => right) }),
    };
    // Each party in turn, so that the one that the client prefers is among them.
    for (const liar of [0, 1]) {
      for (const [name, lie] of Object.entries(ways)) {
        for (const party of [liar, 1 - liar]) {
          lies.GetChangeList = (right, call) => (call.party === party ? lie(right, call) : right);
          expect(`lookups after a list that party ${party} has ${name}`, await wallet.needsLookups(), false);
        }
      }
      lies.GetChangeList = (right, { party, hash }) => (party === liar ? emptyList(hash) : right);
      lies.view = (view, party) => party === liar && stateEmptyLists(view);
      expect(`lookups after a digest that party ${liar} has falsified`, await wallet.needsLookups(), true);
      lies.view = undefined;
    }
    expect('the user is told', /different change lists of block/.test(await endpoint.told()), true);
    if (c.kind === 'gateway') {
      const metrics = await endpoint.metrics();
      expect('the metric', /morphogen_gateway_lists_total\{outcome="digests_differ"} (\S+)/.exec(metrics)[1], '2.0');
    }
  },

  async 'lists-falsified-by-both'(c) {
    if (c.stack.fork !== 'osaka') return;
    const { options } = await c.parties({ view: stateEmptyLists, GetChangeList: (_, { hash }) => emptyList(hash) });
    const careful = await watching(c, await c.another({ ...options, headers: c.node }));
    expect('lookups with a source of headers', await careful.needsLookups(), true);

    // With the flag the forgery passes, until a spare place of a wave finds it.
    const endpoint = await c.another({ ...options, headers: c.node, trustChangeLists: true });
    const trusting = await watching(c, endpoint);
    await trusting.pay();
    expect(
      'the forged nonce',
      await rpc(endpoint.url, 'eth_getTransactionCount', trusting.user.address, 'latest'),
      '0x0',
    );
    await c.sameAt(endpoint.url, 'eth_getBalance', PAYEE, 'latest');
    expect('the user is told', /A proof contradicts a change list/.test(await endpoint.told()), true);
    await trusting.compare();
    expect('lookups from then on', await trusting.needsLookups(), true);
  },

  async 'one-party-serves-no-blocks'(c) {
    for (const silent of [0, 1]) {
      const { options, lies } = await c.parties({ view: (view, party) => party === silent && withoutChainFacts(view) });
      lies.GetBlock = (right, { party }) => (party === silent ? undefined : right);
      const endpoint = await c.another({ ...options, chainId: 1 });
      const wallet = await watching(c, endpoint);
      expect('lookups', await wallet.needsLookups(), c.stack.fork === 'osaka');
      await c.sameAt(endpoint.url, 'eth_getBlockReceipts', 'latest');
      await endpoint.stop();
    }
  },

  async 'state-at-finalized'(c) {
    const user = await c.user();
    await c.mine(Math.max(1, MAINNET_LAG - (await c.chain.head())));
    const finalized = await c.chain.head();
    await c.chain.mine(1, { transactions: [await payment(c, user)] });
    await c.mine(MAINNET_LAG - 1);
    // This geth finalizes nothing by itself. One party's word for a newer block must not count.
    const { options, lies } = await c.parties({
      view: (view, party) => (view.finalizedBlock = BigInt(finalized + 5 * party)),
    });
    const { url } = await c.another(options);
    for (const call of [
      ['eth_getBalance', user.address],
      ['eth_call', c.tokenCall('balanceOf', user.address)],
    ]) {
      expect(call[0], await rpc(url, ...call, 'finalized'), await rpc(c.node, ...call, hex(finalized)));
    }
    expect('its number', (await rpc(url, 'eth_getBlockByNumber', 'finalized', false)).number, hex(finalized));
    lies.view = (view) => (view.finalizedBlock = BigInt(finalized));
    await c.mine(128 - MAINNET_LAG, url);
    expectError(
      'beyond the window',
      await ask(url, 'eth_getBalance', user.address, 'finalized'),
      /outside the parties' window/,
    );
  },

  /** Two wallets are in use. One does nothing more; the other sends, waits, and polls a filter. */
  async 'traffic-is-alike'(c) {
    const blocks = c.stack.isShort ? 6 : 80;
    const wallets = [];
    for (let i = 0; i < 2; i++) {
      const [{ options, asked, lies }, upstream] = [await c.parties(), await c.proxy()];
      const { url } = await c.another({ ...options, upstream: upstream.url });
      wallets.push({ url, asked, lies, upstream });
    }
    /** Makes a block, and waits until both have fetched it and its list without being asked to. */
    const mine = async (transactions = []) => {
      const hash = await c.chain.mine(1, { transactions });
      const number = await c.chain.head();
      for (const { url, asked } of wallets) {
        await c.settled(url);
        const has = (isIt) => asked.some((call) => call.hash === hash && isIt(call));
        await until('the block', () => has(({ method, party }) => method === 'GetBlock' && party !== number % 2));
        await until('the list', () => has(({ method }) => method.endsWith('List')));
      }
    };
    for (const { url, lies } of wallets) {
      await c.settled(url);
      await rpc(url, 'eth_gasPrice');
      lies.GetBlock = (right, { party, number }) => (party === number % 2 ? right.replace(/c0/g, 'c1') : right);
    }
    // After that, both prefer the same party for blocks.
    await mine();
    await mine();
    wallets.forEach(({ asked }) => asked.splice(0));

    const [, { url }] = wallets;
    const filter = await rpc(url, 'eth_newFilter', { address: TOKENS[0] });
    const raw = await payment(c, await c.user());
    const hash = await rpc(url, 'eth_sendRawTransaction', raw);
    const logs = [];
    for (let left = blocks; left > 0; left--) {
      await mine(left === 3 ? [raw] : []);
      await c.sameAt(url, 'eth_getTransactionReceipt', hash);
      await rpc(url, 'eth_feeHistory', 5, 'latest', [50]);
      logs.push(...(await rpc(url, 'eth_getFilterChanges', filter)));
    }

    expect('logs', logs, (await rpc(c.node, 'eth_getTransactionReceipt', hash)).logs);
    // Which party is asked for headers and lists is chosen at random.
    const [idle, busy] = wallets.map(({ asked }) =>
      asked
        .map((call) => show(call.method === 'GetBlock' ? call : { ...call, party: 'either' }))
        .toSorted((one, other) => one.localeCompare(other)),
    );
    expect('requests to the parties', busy, idle);
    expect('requests for blocks', idle.filter((call) => call.includes('GetBlock')).length, 2 * blocks);
    expect(
      'requests to the upstream',
      wallets.flatMap(({ upstream }) => upstream.asked),
      [],
    );
  },
};
