// An honest server, and the rules by which its messages count.
import { changed, DAY_SLOTS, finality, LONG_PERIODS, optimistic, record, story, updates } from './story.mjs';

const ZERO = `0x${'00'.repeat(32)}`;

export const FOLLOWING = [
  ...['Capella', 'Deneb', 'Electra', 'Fulu', 'Gloas'].map((fork, i) =>
    story(`it starts from a checkpoint of ${fork}`, (s) => void s.begin(8 + 8 * i)),
  ),

  story('it follows from Capella to Gloas, with finalized blocks of the fork before', (s) => {
    const start = s.begin(8);
    const heads = [start];
    const follow = (block) => {
      heads.unshift(block);
      const asks = [finality(s.chain.finalityUpdate(block)), s.head(block)];
      const { finalized } = block;
      s.poll({ at: block.slot + 1, asks, heads: [...heads], finalized, stored: record(finalized, start) });
    };
    // Slot 23 is signed in Electra's first slot, with Deneb's version.
    const capella = s.block(9);
    const deneb = s.block(16);
    follow(s.block(23, { finalized: capella }));
    const electra = s.block(24);
    follow(s.block(25, { finalized: deneb }));
    const fulu = s.block(32);
    follow(s.block(39, { finalized: electra }));
    const gloas = s.block(40);
    follow(s.block(41, { finalized: fulu }));
    follow(s.block(49, { finalized: gloas }));
  }),

  story('a message of Gloas finalizes a block of Capella', (s) => {
    const start = s.begin(8);
    const finalized = s.block(9);
    const head = s.block(41, { finalized });
    const asks = [finality(s.chain.finalityUpdate(head)), s.head(head)];
    s.poll({ at: 42, asks, heads: [head, start], finalized, stored: record(finalized, start) });
  }),

  story(
    'the committee changes in every fork, and only the newest three are kept',
    (s) => {
      const start = s.begin(8);
      const handovers = [10, 18, 26, 34, 42].map((slot) => s.block(slot));
      const head = s.block(48);
      const all = handovers.map((block) => s.chain.update(block));
      s.poll({
        at: 49,
        asks: [updates(1, 5, all), s.head(head)],
        heads: [head, ...handovers.toReversed(), start],
      });
      s.poll({ at: 56, asks: [updates(6, 1, [all[2]])], problem: 'INVALID_UPDATE' });
    },
    { EPOCHS_PER_SYNC_COMMITTEE_PERIOD: '1' },
  ),

  story(
    'after 13 days asleep it catches up from its stored checkpoint, although a reply is short',
    (s) => {
      const start = s.block(48);
      const stored = s.block(56);
      s.checkpoint = start.root;
      s.maxCheckpointDays = 14;
      s.stored = record(stored, start);
      const handovers = Array.from({ length: 11 }, (_, period) => s.block(8192 * period + 100));
      const finalized = s.block(56 + 13 * DAY_SLOTS - 16);
      const head = s.block(56 + 13 * DAY_SLOTS - 1, { finalized });
      const all = handovers.map((block) => s.chain.update(block));
      s.poll({
        at: head.slot + 1,
        asks: [s.spec(), updates(0, 11, all.slice(0, 4)), updates(4, 7, all.slice(4)), s.head(head)],
        heads: [head, ...handovers.toReversed(), stored],
        finalized: stored,
        warnings: ['OLD_CHECKPOINT'],
        stored: record(stored, start),
      });
      s.poll({
        at: head.slot + 1,
        asks: [finality(s.chain.finalityUpdate(head)), s.head(head)],
        finalized,
        stored: record(finalized, start),
      });
    },
    LONG_PERIODS,
  ),

  story('it asks for at most 16 updates, and takes no head from a committee that it does not know', (s) => {
    s.begin();
    const head = s.block(64 * 20);
    const asks = [s.spec(), updates(0, 16, []), finality(), s.head(head)];
    s.poll({ at: head.slot + 1, asks, problem: 'INVALID_UPDATE' });
  }),

  story('a clock that is a slot behind does not keep the next committee away', (s) => {
    const start = s.begin();
    const [handover, head] = [s.block(60), s.block(63)];
    s.poll({ at: 63, asks: [updates(0, 1, [s.chain.update(handover)]), s.head(head)], heads: [head, handover, start] });
  }),

  story('updates beyond the count are ignored', (s) => {
    const start = s.begin();
    const last = s.block(60);
    const reply = [s.chain.update(last), { version: 'gloas', data: {} }];
    s.poll({ at: 64, asks: [updates(0, 1, reply), s.head(last)], heads: [last, start] });
  }),

  story('a next committee that was signed in another period does not count', (s) => {
    const start = s.begin();
    const handover = s.block(60);
    const last = s.block(63, { nextCommittee: s.chain.committee(1, 'rival') });
    s.poll({
      at: 128,
      asks: [
        updates(0, 2, [s.chain.update(handover)]),
        updates(1, 1, [s.chain.update(last, { signatureSlot: 64 })]),
        s.head(s.block(127), { committee: s.chain.committee(1, 'rival') }),
      ],
      heads: [last, handover, start],
      problem: 'INVALID_UPDATE',
    });
  }),

  story('a part with a branch of zeros is absent, whatever stands in its place', (s) => {
    const start = s.begin();
    const head = s.block(60, { finalized: s.block(56) });
    const bare = changed(s.chain.update(head), (data) => {
      data.finality_branch.fill(ZERO);
      data.next_sync_committee_branch.fill(ZERO);
    });
    const asks = [updates(0, 1, [bare]), finality(), s.head(s.block(64))];
    s.poll({ at: 65, asks, heads: [head, start], problem: 'INVALID_UPDATE' });
  }),

  story('finality is asked for once in a quarter of an epoch, and the config once an hour', (s) => {
    const start = s.begin();
    const same = s.head(start);
    s.poll({ at: 49, seconds: 11, asks: [same] });
    s.poll({ at: 50, asks: [finality(s.chain.finalityUpdate(start)), same] });
    s.poll({ at: 51, seconds: 8, asks: [same] });
    s.poll({ at: 52, asks: [finality(), same] });
    s.poll({ at: 49, seconds: 3599, asks: [updates(0, 5, []), finality(), same], problem: 'STALLED' });
    s.poll({ at: 49, seconds: 3600, asks: [s.spec(), updates(0, 5, []), same], problem: 'STALLED' });
  }),

  story('22 of 32 signers are enough; with 21 the update is skipped until the chain counts as stalled', (s) => {
    const start = s.begin();
    const enough = s.block(49);
    const finalized = s.block(56);
    const few = s.block(57, { finalized });
    const asks = [finality(s.chain.finalityUpdate(few, { signers: 21 })), s.head(few, { signers: 21 })];
    s.poll({ at: 50, asks: [finality(), s.head(enough, { signers: 22 })], heads: [enough, start] });
    s.poll({ at: 59, asks });
    s.poll({ at: 59, seconds: 1, asks: [s.head(few, { signers: 0 })], problem: 'STALLED' });
    const handover = s.chain.update(few, { signers: 21 });
    s.poll({ at: 64, asks: [updates(0, 1, [handover])], problem: 'INVALID_UPDATE' });
  }),

  story('a reorg drops the heads that it replaces, and an execution block is listed once', (s) => {
    const start = s.begin();
    const [kept, dropped] = [s.block(49), s.block(50)];
    const winner = s.block(51, { parent: kept });
    const withoutPayload = s.block(52, { execution: winner.execution });
    s.poll({ at: 50, asks: [finality(), s.head(kept)], heads: [kept, start] });
    s.poll({ at: 51, asks: [s.head(dropped)], heads: [dropped, kept, start] });
    s.poll({ at: 52, asks: [finality(), s.head(winner)], heads: [winner, kept, start] });
    s.poll({ at: 53, asks: [s.head(withoutPayload)] });
  }),

  story('a signature may be one slot ahead of the clock, but not two', (s) => {
    const start = s.begin();
    const head = s.block(50);
    s.poll({ at: 49, seconds: 11, asks: [s.head(head)], problem: 'FUTURE_SLOT' });
    s.poll({ at: 50, asks: [finality(), s.head(head)], heads: [head, start] });
  }),

  story('a server that fails keeps the heads, and is asked again', (s) => {
    const start = s.begin();
    for (const status of [0, 401, 403, 429, 500, 503]) {
      s.poll({ at: 49, asks: [optimistic(status)], problem: 'UNREACHABLE' });
    }
    for (const status of [400, 404, 405, 501]) {
      s.poll({ at: 49, asks: [optimistic(status)], problem: 'NO_LIGHT_CLIENT_API' });
    }
    s.poll({ at: 50, asks: [finality(503)], problem: 'UNREACHABLE' });
    s.poll({ at: 51, asks: [s.head(start)] });
    s.poll({ at: 52, asks: [finality(500), s.head(start)] });
    s.poll({ at: 64, asks: [updates(0, 1, 404)], problem: 'NO_LIGHT_CLIENT_API' });
  }),
];
