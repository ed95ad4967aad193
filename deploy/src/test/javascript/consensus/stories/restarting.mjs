// What a later start makes of the stored committee, and of its age.
import { NEVER } from '../config.mjs';
import { DAY_SLOTS, finality, LONG_PERIODS, ONE_PERIOD, only, record, story, updates } from './story.mjs';

const HOUR_SLOTS = 300;
const WEEK = 7 * DAY_SLOTS;
const OLD = ['OLD_CHECKPOINT'];
const OTHER_ROOT = `0x${'11'.repeat(32)}`;

/** @type {Record<string, (stored: any) => unknown>} */
const DAMAGES = {
  'swapped keys': ({ bootstrap }) => bootstrap.committee.pubkeys.reverse(),
  'a missing key': ({ bootstrap }) => bootstrap.committee.pubkeys.pop(),
  'another execution block': ({ bootstrap }) => (bootstrap.executionHash = OTHER_ROOT),
  'another slot': (stored) => stored.slot++,
  'null for its committee': (stored) => (stored.bootstrap = null),
};

/** @type {(s: import('./story.mjs').Story, block: import('../chain.mjs').Block) => object} */
const stalledAt = (s, block) => ({ asks: [s.spec(), finality(), s.head(block)], problem: 'STALLED' });

export const RESTARTING = [
  story(
    'restarts after an hour and after five days need no bootstrap',
    (s) => {
      const start = s.begin();
      const soon = s.block(48 + HOUR_SLOTS);
      s.poll({ at: soon.slot + 1, restart: true, asks: [s.spec(), finality(), s.head(soon)], heads: [soon, start] });

      const handovers = [0, 1, 2, 3].map((period) => s.block(8192 * period + 1000));
      const all = handovers.map((block) => s.chain.update(block));
      // This block begins no epoch, so few servers would ever have its bootstrap.
      const finalized = s.block(5 * DAY_SLOTS + 47);
      const head = s.block(5 * DAY_SLOTS + 64, { finalized });
      const [at, heads] = [head.slot + 1, [head, ...handovers.toReversed(), start]];
      s.poll({ at, restart: true, asks: [s.spec(), updates(0, 4, all), s.head(head)], heads });
      const stored = record(finalized, start);
      s.poll({ at, asks: [finality(s.chain.finalityUpdate(head)), s.head(head)], finalized, stored });
      s.poll({ at, restart: true, asks: [s.spec(), finality(), s.head(head)], heads: [head, finalized] });
    },
    LONG_PERIODS,
  ),

  story('a stored committee refuses what others have signed', (s) => {
    s.begin();
    const forged = s.head(s.block(49), { committee: s.chain.committee(0, 'rival') });
    s.poll({ at: 50, restart: true, asks: [s.spec(), finality(), forged], problem: 'INVALID_UPDATE' });
  }),

  story("a finalized block is stored with its own period's committee, or not at all", (s) => {
    const start = s.begin();
    const [early, late] = [s.block(56), s.block(57)];
    const blocks = [s.block(60, { finalized: early }), s.block(70), s.block(130, { finalized: late })];
    const all = blocks.map((block) => s.chain.update(block));
    const state = { heads: [...blocks.toReversed(), start], finalized: late, stored: record(early, start) };
    s.poll({ at: 192, asks: [updates(0, 3, all), s.head(start)], ...state, problem: 'STALLED' });
  }),

  ...Object.entries(DAMAGES).map(([name, damage]) =>
    story(`a stored record with ${name} is reported, and repaired by one bootstrap`, (s) => {
      const block = s.block(48);
      s.stored = record(block);
      damage(s.stored);
      const repaired = { ...only(block), stored: record(block), warnings: ['DAMAGED_CHECKPOINT'] };
      s.poll({ at: 49, asks: [s.spec(), ...s.quietStart(block)], ...repaired });
      s.poll({ at: 49, restart: true, asks: [s.spec(), finality(), s.head(block)], warnings: [] });
    }),
  ),

  story('a stored checkpoint from the future waits for the clock', (s) => {
    const block = s.block(48);
    s.stored = record(block);
    s.poll({ at: 46, asks: [s.spec()], problem: 'FUTURE_SLOT' });
    s.poll({ at: 47, asks: [finality(), s.head(block)], ...only(block) });
  }),

  story(
    'under Gloas, a start from over 7 days back follows with a warning if the setting allows it',
    (s) => {
      s.maxCheckpointDays = 14;
      const start = s.begin();
      const head = s.block(47 + WEEK);
      const restart = { at: 48 + WEEK, restart: true, asks: [s.spec(), finality(), s.head(head)] };
      s.poll({ ...restart, heads: [head, start] });
      s.poll({ ...restart, seconds: 1, warnings: OLD });
      s.poll({ at: 49 + WEEK, asks: [s.head(head)] });
    },
    ONE_PERIOD,
  ),

  story(
    'a sleep of over 7 days needs a new checkpoint under Gloas, even if it began before',
    (s) => {
      const start = s.begin();
      const nothing = { heads: [], finalized: null };
      s.poll({ at: 49 + WEEK, asks: [s.spec(), s.bootstrap(start)], ...nothing, problem: 'STALE_CHECKPOINT' });
    },
    { ...ONE_PERIOD, GLOAS_FORK_EPOCH: '100' },
  ),

  story(
    'before Gloas a stored checkpoint is good for 14 days',
    (s) => {
      const block = s.block(48);
      s.stored = record(block);
      s.poll({ at: 48 + 2 * WEEK, ...stalledAt(s, block), ...only(block) });
      s.poll({ at: 49 + 2 * WEEK, asks: [], heads: [], finalized: null, problem: 'STALE_CHECKPOINT' });
    },
    { ...ONE_PERIOD, GLOAS_FORK_EPOCH: NEVER },
  ),

  story(
    'before Gloas the warning begins at 14 days, if the setting allows more',
    (s) => {
      s.maxCheckpointDays = 20;
      const start = s.begin();
      s.poll({ at: 48 + 2 * WEEK, restart: true, ...stalledAt(s, start) });
      s.poll({ at: 49 + 2 * WEEK, restart: true, ...stalledAt(s, start), warnings: OLD });
    },
    { ...ONE_PERIOD, GLOAS_FORK_EPOCH: NEVER },
  ),

  story(
    'the setting gives the age at which a stored committee is refused',
    (s) => {
      const block = s.block(48);
      Object.assign(s, { maxCheckpointDays: 3, stored: record(block) });
      const end = 48 + 3 * DAY_SLOTS;
      s.poll({ at: end, ...stalledAt(s, block), ...only(block) });
      s.poll({ at: end + 1, asks: [], heads: [], finalized: null, problem: 'STALE_CHECKPOINT' });
      s.poll({ at: end + 1, restart: true, asks: [s.spec()], problem: 'STALE_CHECKPOINT' });
    },
    ONE_PERIOD,
  ),
];
