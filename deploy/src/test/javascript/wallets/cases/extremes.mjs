// The longest codes and a deep trie, which the chain with the longest list has too.
import { expect } from '../lib/context.mjs';
import { CODE_LENGTHS, DEEP, DEEP_SLOTS, withCodeOf } from '../lib/extreme-world.mjs';

const BYTES_OF_13_PAGES = 26_364;

/** Starts another endpoint, and notes the different numbers of keys in its queries to a table. */
async function watching(c, name, settings = {}) {
  const keys = new Set();
  const { options } = await c.parties({
    Query({ table, ways, cancel }) {
      if (table === name && !cancel) keys.add(ways[0].keys.length);
    },
  });
  const { url } = await c.another({ ...options, ...settings });
  return { url, keys };
}

async function readCodes(c, atOnce, settings) {
  const { url, keys } = await watching(c, 'code', settings);
  const left = CODE_LENGTHS.filter((length) => c.stack.fork !== 'osaka' || length <= BYTES_OF_13_PAGES);
  while (left.length > 0) {
    await Promise.all(left.splice(-atOnce).map((length) => c.sameAt(url, 'eth_getCode', withCodeOf(length), 'latest')));
  }
  expect('pages in a wave', [...keys], [26]);
}

export const alone = {
  async 'long-list-chain-nine-levels'(c) {
    const { url, keys } = await watching(c, 'slot-branches');
    await c.sameAt(url, 'eth_getProof', DEEP, [DEEP_SLOTS[0], DEEP_SLOTS[1], '0x00', '0x01'], 'latest');
    expect('branches of eight slots', [...keys], [72]);
    await c.sameAt(url, 'eth_getStorageValues', { [DEEP]: DEEP_SLOTS }, 'latest');
    await c.sameAt(url, 'eth_call', c.tokenCall('balanceOf', DEEP), 'latest');
  },
  'long-list-chain-codes-alone': (c) => readCodes(c, 1),
  'long-list-chain-codes-in-pairs': (c) => readCodes(c, 2),
  'long-list-chain-codes-under-cover': (c) => readCodes(c, 2, { coverSeconds: 2 }),
};
