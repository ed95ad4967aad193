// Consensus servers that sign the blocks of a case's geth.
import { keccak256, toHex } from 'viem';
import { FORKS, MAINNET, Schedule } from '../../consensus/config.mjs';
import { startConsensus } from '../../consensus/server.mjs';
import { rpc, until } from './util.mjs';

export const DAY_SECONDS = 24 * 3600;
/** The minimal preset's. */
export const EPOCH_SLOTS = 8;
export const PERIOD_SLOTS = 64;

/**
 * Starts a small chain that began an hour ago, and grows only when the case says so. No case then races the clock for a
 * fork or a period, and the wallets still poll three times a second. Its `setting` is the wallets' `consensus`.
 *
 * @param {number} [gloasSlot]
 */
export async function steppedConsensus(c, gloasSlot = 0) {
  const config = {
    PRESET_BASE: 'minimal',
    GENESIS_VALIDATORS_ROOT: keccak256(toHex('wallet cases')),
    GENESIS_TIME: Math.floor(Date.now() / 1000) - 3600,
    SLOT_DURATION_MS: 1000,
  };
  FORKS.forEach((fork, i) => {
    config[`${fork.toUpperCase()}_FORK_VERSION`] = `0x0${i + 3}000001`;
    config[`${fork.toUpperCase()}_FORK_EPOCH`] = fork === 'gloas' ? gloasSlot / EPOCH_SLOTS : 0;
  });
  const consensus = c.stopAtEnd(await startConsensus(c.node, { config, checkpointSlot: EPOCH_SLOTS, isStepped: true }));
  return Object.assign(consensus, { setting: { url: consensus.url, checkpoint: consensus.checkpoint, config } });
}

/**
 * Starts a chain with mainnet's config, which stands still just after its checkpoint until `isStepped` is cleared.
 *
 * @param {number} days the checkpoint's age
 * @param {import('../../consensus/config.mjs').Config} [config] keys that the server and the wallets change
 */
export async function pastMainnet(c, days, config) {
  const all = { ...MAINNET, ...config };
  const checkpointSlot = new Schedule(all).slotAt(Date.now() - 1000 * days * DAY_SECONDS);
  const consensus = c.stopAtEnd(await startConsensus(c.node, { config: all, checkpointSlot, isStepped: true }));
  return Object.assign(consensus, { setting: { url: consensus.url, checkpoint: consensus.checkpoint, config } });
}

/** Has geth's newest block signed. From Gloas on, it takes the next beacon block to prove it. */
export async function sign(consensus) {
  await consensus.advance();
  if (consensus.follower.head.fork === 'gloas') await consensus.advance();
}

/** Waits until a tag names the block with this hash. */
export function reaches({ url }, hash, tag = 'latest') {
  return until(`${hash} as ${tag}`, async () => (await rpc(url, 'eth_getBlockByNumber', tag, false)).hash === hash);
}

/** Waits until the server's only client has dealt with a reply, by default a future one. Its next request shows that. */
export async function polled(consensus, { route = 'optimistic_update', from = consensus.requests.length } = {}) {
  await until('a poll', () => consensus.requests.slice(from, -1).some(({ path }) => path.includes(route)));
}

/** Returns the roots of which a server was asked for a bootstrap. */
export const bootstrapsOf = ({ requests }) => requests.flatMap(({ path }) => /bootstrap\/(\w+)/.exec(path)?.[1] ?? []);
