// Prints the polls that the benchmarks of both light clients replay: mainnet under Gloas, with 512 distinct keys.
//
//   node deploy/src/test/javascript/consensus/benchmark-polls.mjs | gzip -9n > bench/src/main/resources/org/morphogen/bench/consensus/polls.json.gz
import { BeaconChain } from './chain.mjs';
import { MAINNET, Schedule } from './config.mjs';

const SEATS = 512;
const TWO_THIRDS = 342;
/** The first slot of a period under Gloas. */
const PERIOD_START = 2000 * 8192;

/** @typedef {{ name: string, time: number, hash: string, replies: Record<string, string> }} Poll */

/**
 * Returns the polls of one light client's life. Each brings a new head; most bring new finality too, in a message with
 * a signature of its own.
 *
 * @param {number} signers
 * @returns {{ checkpoint: string, polls: Poll[] }}
 */
function life(signers) {
  const chain = new BeaconChain(MAINNET);
  const block = (slot, finalized) =>
    chain.addBlock({ slot, finalized, execution: { hash: `0x${slot.toString(16).padStart(64, '0')}` } });
  const withFinality = (slot) => ({
    finality_update: chain.finalityUpdate(block(slot - 1, block(slot - 4)), { signers }),
    optimistic_update: chain.optimisticUpdate(block(slot), { signers }),
  });
  const poll = (name, messages) => ({
    name,
    time: new Schedule(MAINNET).timeOf(chain.head.slot + 1),
    hash: chain.head.execution.hash,
    replies: Object.fromEntries(Object.entries(messages).map(([route, reply]) => [route, JSON.stringify(reply)])),
  });
  const first = block(PERIOD_START);
  const polls = [
    poll('first poll', { [first.root]: chain.bootstrap(first), ...withFinality(PERIOD_START + 36) }),
    poll('new head', { optimistic_update: chain.optimisticUpdate(block(PERIOD_START + 37), { signers }) }),
    poll('new head and finality', withFinality(PERIOD_START + 68)),
    poll('change of committee', {
      updates: [chain.update(block(PERIOD_START + 8190), { signers })],
      ...withFinality(PERIOD_START + 8192),
    }),
  ];
  return { checkpoint: first.root, polls };
}

console.log(JSON.stringify([SEATS, TWO_THIRDS].map((signers) => ({ signers, ...life(signers) }))));
