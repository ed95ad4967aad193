// What a wallet pays when it comes back.
import { expect } from '../lib/context.mjs';
import { callOf, HOLDER, portfolioWorld, sent } from '../lib/portfolio-world.mjs';

const SLEPT_BLOCKS = 140;
const MAX_RATIO = 1.2;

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
