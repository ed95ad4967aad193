// With cover traffic, what the parties record does not depend on what the wallet does.
import { pad } from 'viem';
import { expect } from '../lib/context.mjs';
import { accountOf, hex, rpc, sleep, until } from '../lib/util.mjs';
import { built, PAYEE, TOKENS } from '../lib/world.mjs';
import { SIGNALLING_CODE } from './traffic.mjs';

const TICKS_OF_A_BLOCK = 16;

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

const counted = (texts) => texts.reduce((counts, text) => ({ ...counts, [text]: 1 + (counts[text] ?? 0) }), {});

/**
 * Returns what the parties see of a wallet while so many blocks are its latest, one after another. Blocks are counted from
 * the one at its start, and two come halfway through the ticks of each.
 */
async function record(c, wallet, { answers, shows }, periods, coverSeconds) {
  const first = await c.chain.head();
  const blockOf = new Map();
  const queries = [];
  const times = [[], []];
  let shown = shows;
  let answered = 0;
  const { options, asked, stop } = await c.parties({
    view(view, party) {
      for (const { epoch, blockNumber } of view.serving.window)
        blockOf.set(`${party} ${epoch}`, Number(blockNumber) - first);
      if (party === 1) hideAfter(view, first + shown);
    },
    Query({ table, epoch, cancel }, { party, size }) {
      // After one party's refusal, a query to the other is cancelled unless its answer came first.
      if (cancel) return undefined;
      queries.push({ text: `party ${party}: ${size} bytes for ${table}`, block: blockOf.get(`${party} ${epoch}`) });
      if (table === 'account-branches') times[party].push(performance.now());
      return party === 1 && table === 'account-groups' ? answers[answered++] : undefined;
    },
  });
  const endpoint = await c.another({ ...options, coverSeconds });
  const sent = (waves) => until(`wave ${waves}`, () => times.every(({ length }) => length >= waves));
  let isOver = false;
  const using = wallet(c, endpoint, () => isOver);
  // It is awaited below.
  using.catch(() => {});
  for (let period = 0; period < periods; period++) {
    await sent((period + 0.5) * TICKS_OF_A_BLOCK);
    shown = period === 0 ? shows : Infinity;
    await c.chain.mine(2);
  }
  await sent(periods * TICKS_OF_A_BLOCK + 2);
  isOver = true;
  const last = queries.at(-1).block;
  // The window, whose headers come at the start, grows with the chain.
  const numbersOf = ({ number = -1, numbers }) => numbers?.split(',').filter((one) => one >= first) ?? [number];
  const seen = {
    queries: counted(queries.filter(({ block }) => block !== last).map(({ text, block }) => `${text} at ${block}`)),
    // Which party is asked for a block or a list follows from its hash.
    others: counted(
      asked.flatMap((call) => numbersOf(call).map((number) => `${call.method} ${number < 0 ? '' : number - first}`)),
    ),
  };
  // The first waves open connections, and run code that is not compiled yet.
  const ticks = times.map((all) =>
    all.slice(2, periods * TICKS_OF_A_BLOCK).map((time, i) => time - 1000 * coverSeconds * i),
  );
  const told = await endpoint.told();
  // A slow machine's wallet may need further blocks.
  shown = Infinity;
  const stopBlocks = c.chain.tick(4000);
  await using.finally(stopBlocks);
  await endpoint.stop();
  await stop();
  await c.settled();
  return { seen, told, spread: Math.max(...ticks.map((all) => Math.max(...all) - Math.min(...all))) };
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

  async 'cover-hides-a-busy-wallet'(c) {
    const busy = (_, endpoint, isOver) =>
      Promise.all([
        WALLETS['opens 20 tokens'](c, endpoint, isOver, TOKENS.slice(0, 4)),
        WALLETS.sends(c, endpoint),
        WALLETS['polls a token that signals'](c, endpoint, isOver),
      ]);
    const idle = await record(c, WALLETS.idle, PARTIES.hostile, 1, 1);
    expect('the waves', wavesAt(idle.seen), ['16 at 0']);
    expect('told of the lie', /wrong seal/.test(idle.told), true);
    expect('what the parties see', (await record(c, busy, PARTIES.hostile, 1, 1)).seen, idle.seen);
  },

  ...Object.fromEntries(
    Object.entries(PARTIES).map(([name, party]) => [
      `cover-is-alike-at-${name}-parties`,
      async (c) => {
        let idle;
        for (const [what, wallet] of Object.entries(WALLETS)) {
          const { seen, spread } = await record(c, wallet, party, 2, 2);
          idle ??= seen;
          console.log(`cover: ${c.kind}, ${name} parties, ${what}: ticks are within ${spread.toFixed(0)} ms`);
          expect(`the waves of a wallet that ${what}`, wavesAt(seen), ['16 at 0', `16 at ${party.shows}`]);
          expect(`what the parties see of a wallet that ${what}`, seen, idle);
          expect(`each wave of a wallet that ${what} has a tick of its own`, spread < 2000, true);
        }
      },
    ]),
  ),
};
