// With cover traffic, what the parties record does not depend on what the wallet does.
import { isDeepStrictEqual } from 'node:util';
import { pad } from 'viem';
import { expect } from '../lib/context.mjs';
import { accountOf, hex, rpc, sleep, until } from '../lib/util.mjs';
import { built, PAYEE, TOKENS } from '../lib/world.mjs';
import { SIGNALLING_CODE } from './traffic.mjs';

const TICKS_OF_A_PERIOD = 16;
/** Waves name the last block whose number is a multiple of this. */
const WAVE_BLOCK_INTERVAL = 8;
/** At its start, an endpoint fetches at least this number of blocks before the latest. */
const EARLIER_BLOCKS = 20;
const TICK_MILLIS = 1000;
/** Between two ticks, the stepped clock rests at this distance from the next, whose wave is not filled yet. */
const BEFORE_TICK_MILLIS = 300;
/** Real time for the wallet to act between two ticks. A correct endpoint passes with any value. */
const REST_MILLIS = 300;

const balances = (client, tokens) =>
  client.multicall({
    allowFailure: false,
    contracts: tokens.map((address) => ({
      address,
      abi: built.token.abi,
      functionName: 'balanceOf',
      args: [accountOf(0).address],
    })),
  });

/** Each gets the case, its endpoint, and whether the recording is over. */
const WALLETS = {
  idle: async () => {},
  async 'opens 20 tokens'(c, { url }, _isOver, tokens = TOKENS) {
    expect('balances', await balances(c.viem(url), tokens), await balances(c.viem(c.node), tokens));
  },
  async sends(c, { url }) {
    const hash = await c.wallet(await c.user(), url).sendTransaction({ to: PAYEE, value: 1n });
    const receipt = await until('the receipt', () => rpc(url, 'eth_getTransactionReceipt', hash));
    expect('the receipt', receipt, await rpc(c.node, 'eth_getTransactionReceipt', hash));
  },
  async 'polls a token that signals'(c, { url }, isOver) {
    const call = { ...c.tokenCall('balanceOf', pad(hex(0xffff), { size: 20 })), to: TOKENS[1] };
    while (!isOver()) {
      await rpc(url, 'eth_call', call, 'latest', { [TOKENS[1]]: { code: SIGNALLING_CODE } });
      await sleep(300);
    }
  },
};

const spoiled = (answer) => {
  answer.outcome.value.ways.forEach(({ rows }) => rows.forEach((byte, i) => (rows[i] = ~byte)));
  return answer;
};
const refused = ({ queryId }) => ({
  queryId,
  outcome: { case: 'failure', value: { reason: 'EPOCH_REPLACED', message: 'Refused.' } },
});

/**
 * What party 1 does to its answer about accounts, by the wave's number; and how many of the first two new blocks it shows
 * until the next ones come.
 */
const PARTIES = {
  honest: { answers: {}, shows: 2 },
  hostile: { answers: { 2: spoiled, 3: spoiled, 6: refused, 14: spoiled, 17: spoiled, 19: refused }, shows: 1 },
};

function hideAfter({ serving }, last) {
  serving.window = serving.window.filter(({ blockNumber }) => Number(blockNumber) <= last);
  serving.changeLists = serving.changeLists.slice(0, serving.window.length);
  serving.head = serving.window.at(-1);
}

/**
 * A party may send nothing, as party 1 does for access lists, and the other is then asked the same. That counts as one
 * request, since chance decides which is asked first.
 */
function withoutFailovers(asked, served) {
  const repeats = (call, later) => isDeepStrictEqual(later, { ...call, party: 1 - call.party });
  return asked.filter(
    (call, i) =>
      call.method === 'ReadPlain' || served.has(call) || !asked.slice(i + 1).some((later) => repeats(call, later)),
  );
}

/** Mines a new wave block, which the parties surely serve, and up to the block before the next. Returns its number. */
async function alignChain(c) {
  await c.chain.mine(2 * WAVE_BLOCK_INTERVAL - 1 - ((await c.chain.head()) % WAVE_BLOCK_INTERVAL));
  await c.settled();
  return c.chain.head();
}

const counted = (texts) => texts.reduce((counts, text) => ({ ...counts, [text]: 1 + (counts[text] ?? 0) }), {});

/**
 * Returns what the parties see of a wallet during `periods` runs of 16 ticks. Blocks are counted
 * from the one at its start, and two come halfway through each period. The endpoint's clock moves to a tick only when the
 * last wave has ended and new blocks are followed, so a slow machine loses no tick.
 */
async function record(c, wallet, { answers, shows }, periods) {
  const first = await alignChain(c);
  const blockOf = new Map();
  const queries = [];
  const waves = [0, 0];
  let shown = shows;
  let answered = 0;
  const { options, asked, served, stop } = await c.parties({
    view(view, party) {
      for (const { epoch, blockNumber } of view.serving.window)
        blockOf.set(`${party} ${epoch}`, Number(blockNumber) - first);
      if (party === 1) hideAfter(view, first + shown);
    },
    Query({ table, epoch, cancel }, { party, size }) {
      // After one party's refusal, a query to the other is cancelled unless its answer came first.
      if (cancel) return undefined;
      queries.push({
        text: `party ${party}: ${size} bytes for ${table}`,
        block: blockOf.get(`${party} ${epoch}`),
      });
      if (table === 'account-branches') waves[party]++;
      return party === 1 && table === 'account-groups' ? answers[answered++] : undefined;
    },
  });
  const endpoint = await c.another({ ...options, coverSeconds: TICK_MILLIS / 1000, isStepped: true });
  let ticks = 0;
  /** Exactly one wave must leave at a tick, and none between two. */
  async function tick() {
    if (ticks > 0) endpoint.cover.setTime(ticks * TICK_MILLIS - BEFORE_TICK_MILLIS);
    await sleep(REST_MILLIS);
    expect(`waves before tick ${ticks}`, waves, [ticks, ticks]);
    endpoint.cover.setTime(ticks++ * TICK_MILLIS);
    await until(`wave ${ticks}`, () => waves.every((count) => count >= ticks));
    await endpoint.waves();
    expect(`waves after ${ticks} ticks`, waves, [ticks, ticks]);
  }
  /** Waits until the endpoint has followed the lists up to the newest block that is shown, and asked for those blocks. */
  async function caughtUp() {
    const newest = Math.min(await c.chain.head(), first + shown);
    await until(`the lists up to block ${newest}`, () => endpoint.cover.followed() === newest);
    for (let block = Math.max(1, first - EARLIER_BLOCKS); block <= newest; block++) {
      await until(`block ${block}`, () =>
        asked.some(({ method, number }) => method === 'GetBlock' && number === block),
      );
    }
  }
  await caughtUp();
  let isOver = false;
  let hasEnded = false;
  const using = wallet(c, endpoint, () => isOver).finally(() => (hasEnded = true));
  // It is awaited below.
  using.catch(() => {});
  while (ticks < periods * TICKS_OF_A_PERIOD + 2) {
    if (ticks % TICKS_OF_A_PERIOD === TICKS_OF_A_PERIOD / 2) {
      shown = ticks < TICKS_OF_A_PERIOD ? shows : Infinity;
      await c.chain.mine(2);
      await caughtUp();
    }
    await tick();
  }
  isOver = true;
  // How many older headers and blocks come at the start depends on the chain's height.
  const numbersOf = ({ number = -1, numbers }) =>
    (numbers?.split(',') ?? [number]).filter((one) => one < 0 || one > first - WAVE_BLOCK_INTERVAL);
  const seen = {
    queries: counted(queries.map(({ text, block }) => `${text} at ${block}`)),
    // Which party is asked for a block or a list is left out.
    others: counted(
      withoutFailovers(asked, served).flatMap((call) =>
        numbersOf(call).map((number) => `${call.method} ${number < 0 ? '' : number - first}`),
      ),
    ),
  };
  const told = await endpoint.told();
  // The wallet may need further ticks and blocks.
  shown = Infinity;
  while (!hasEnded) {
    if (ticks % 4 === 2) await c.chain.mine().then(caughtUp);
    await tick();
  }
  await using;
  await endpoint.stop();
  await stop();
  await c.settled();
  return { seen, told };
}

const wavesAt = ({ queries }) =>
  Object.entries(queries).flatMap(([text, count]) =>
    /^party 0.* account-groups /.test(text) ? `${count} at ${text.split(' ').at(-1)}` : [],
  );

export const alone = {
  async 'cover-refuses-bad-settings'(c) {
    const refusal = (settings) => c.another(settings).catch((error) => error.message);
    for (const coverSeconds of [0, -1, 61]) {
      expect(`${coverSeconds} s`, /cover\w*: must be .*from 1 to 60/.test(await refusal({ coverSeconds })), true);
    }
    expect(
      'an upstream',
      /upstream: .*Leave one of them out/.test(await refusal({ coverSeconds: 6, upstream: c.node })),
      true,
    );
    for (const flag of c.kind === 'gateway' ? ['--refresh=100', `--public-logs=${TOKENS[0]}`] : []) {
      expect(flag, /Leave one of them out/.test(await refusal({ coverSeconds: 6, flags: [flag] })), true);
    }
  },

  /** Load can only delay a wave, so this bounds their number from above. The stepped cases show that none is missing. */
  async 'cover-ticks-on-the-system-clock'(c) {
    let waves = 0;
    const { options } = await c.parties({
      Query({ table, cancel }, { party }) {
        if (party === 0 && table === 'account-branches' && !cancel) waves++;
      },
    });
    const begin = performance.now();
    const { url } = await c.another({ ...options, coverSeconds: TICK_MILLIS / 1000 });
    await until('waves without a request', () => waves >= 3);
    await c.sameAt(url, 'eth_getBalance', PAYEE, 'latest');
    expect('at most one wave a tick', waves <= 1 + (performance.now() - begin) / TICK_MILLIS, true);
  },

  async 'cover-gives-equal-fees'(c) {
    const urls = [];
    for (let i = 0; i < 3; i++) {
      const { url } = await c.another({ coverSeconds: 6 });
      await rpc(url, 'eth_blockNumber');
      urls.push(url);
      await c.chain.mine(3);
    }
    const newest = await rpc(c.node, 'eth_getBlockByNumber', 'latest', false);
    const fees = [];
    for (const url of urls) {
      await until('the newest block', async () => (await rpc(url, 'eth_blockNumber')) === newest.number);
      const { maxFeePerGas, maxPriorityFeePerGas } = await c.viem(url).estimateFeesPerGas();
      expect("viem's base fee", maxFeePerGas - maxPriorityFeePerGas, (BigInt(newest.baseFeePerGas) * 12n) / 10n);
      fees.push(maxFeePerGas);
    }
    expect('different fees', new Set(fees).size, 1);
  },

  async 'cover-hides-a-busy-wallet'(c) {
    const busy = (_, endpoint, isOver) =>
      Promise.all([
        WALLETS['opens 20 tokens'](c, endpoint, isOver, TOKENS.slice(0, 4)),
        WALLETS.sends(c, endpoint),
        WALLETS['polls a token that signals'](c, endpoint, isOver),
      ]);
    const idle = await record(c, WALLETS.idle, PARTIES.hostile, 1);
    expect('the waves', wavesAt(idle.seen), ['8 at -7', '10 at 1']);
    expect('told of the lie', /wrong seal/.test(idle.told), true);
    expect('what the parties see', (await record(c, busy, PARTIES.hostile, 1)).seen, idle.seen);
  },

  ...Object.fromEntries(
    Object.entries(PARTIES).map(([name, party]) => [
      `cover-is-alike-at-${name}-parties`,
      async (c) => {
        let idle;
        for (const [what, wallet] of Object.entries(WALLETS)) {
          const { seen } = await record(c, wallet, party, 2);
          idle ??= seen;
          expect(`the waves of a wallet that ${what}`, wavesAt(seen), ['8 at -7', '26 at 1']);
          expect(`what the parties see of a wallet that ${what}`, seen, idle);
        }
      },
    ]),
  ),
};
