// A server that lies, replays or stalls, and forks that differ from the light client's.
import { BeaconChain } from '../chain.mjs';
import { NEVER } from '../config.mjs';
import { forgedUpdates } from '../faults.mjs';
import { sha256, toHex } from '../merkle.mjs';
import { changed, CONFIG, finality, optimistic, record, story, updates } from './story.mjs';

const ZERO = `0x${'00'.repeat(32)}`;
const FORGED = { hash: toHex(sha256('forged')) };
const problem = 'INVALID_UPDATE';
const HOUR_SLOTS = 300;
const LONG_PERIOD = { EPOCHS_PER_SYNC_COMMITTEE_PERIOD: '4096' };

export const LYING = [
  story('no forged head counts', (s) => {
    const head = s.begin();
    for (const [lie, reply] of Object.entries(forgedUpdates({ chain: s.chain, head }, FORGED))) {
      s.poll({ at: 49, asks: [optimistic(reply)], problem: lie === 'under two thirds' ? undefined : problem });
    }
  }),

  story("a signature counts only for its own chain and fork, and after its block's slot", (s) => {
    s.begin(32);
    const block = s.block(39);
    const otherChain = new BeaconChain({ ...CONFIG, GENESIS_VALIDATORS_ROOT: toHex(sha256('another chain')) });
    s.poll({ at: 40, asks: [finality(), s.head(block, { domainFork: 'gloas' })], problem, fork: 'Gloas' });
    s.poll({ at: 40, asks: [optimistic(otherChain.optimisticUpdate(block))], problem });
    s.poll({ at: 40, asks: [s.head(block, { signatureSlot: 39 })], problem });
  }),

  story('malformed messages are refused', (s) => {
    s.begin(32);
    const right = s.chain.optimisticUpdate(s.block(33));
    const changes = [
      (data) => delete data.sync_aggregate,
      (data) => (data.signature_slot = '0x22'),
      (data) => (data.signature_slot = '-34'),
      (data) => (data.attested_header.beacon.proposer_index = `${2n ** 64n + 33n}`),
      (data) => (data.attested_header.beacon.state_root += '00'),
      (data) => (data.attested_header.execution.extra_data = `0x${'00'.repeat(33)}`),
      (data) => (data.attested_header.execution.fee_recipient = ZERO),
      (data) => delete data.attested_header.execution.blob_gas_used,
      (data) => data.attested_header.execution_branch.pop(),
      (data) => data.attested_header.execution_branch.unshift(FORGED.hash),
      (data) => (data.sync_aggregate.sync_committee_bits += 'ff'),
      (data) => (data.sync_aggregate.sync_committee_signature = `0xc0${'00'.repeat(95)}`),
      (data) => (data.sync_aggregate.sync_committee_signature = `0x${'ff'.repeat(96)}`),
    ];
    for (const reply of [{}, [], ...changes.map((change) => changed(right, change))]) {
      s.poll({ at: 33, asks: [optimistic(reply)], problem });
    }
    s.poll({ at: 64, asks: [updates(0, 1, { data: [] })], problem, fork: 'Gloas' });
  }),

  story('a head without an execution block, or with blob gas before Deneb, is refused', (s) => {
    s.begin(8);
    const withBlobs = changed(s.chain.optimisticUpdate(s.block(9)), ({ attested_header: { execution } }) =>
      Object.assign(execution, { blob_gas_used: '1', excess_blob_gas: '0' }),
    );
    s.poll({ at: 9, asks: [optimistic(withBlobs)], problem });
    s.poll({ at: 10, asks: [finality(), s.head(s.block(10, { execution: { hash: ZERO } }))], problem });
  }),

  story('an update changes nothing unless all of it is right', (s) => {
    s.begin();
    const head = s.block(60, { finalized: s.block(56) });
    const rival = s.block(56, { label: 'rival' });
    const right = s.chain.update(head);
    const replies = [
      changed(right, (data) => (data.finalized_header = s.chain.bootstrap(rival).data.header)),
      changed(right, (data) => (data.finalized_header.execution_block_hash = FORGED.hash)),
      changed(right, (data) => (data.next_sync_committee = s.chain.committee(1, 'rival').toJson())),
      changed(right, (data) => data.next_sync_committee.pubkeys.pop()),
      s.chain.update(head, { committee: s.chain.committee(1) }),
      s.chain.update(s.block(61, { finalized: s.block(62) })),
    ];
    for (const reply of replies) s.poll({ at: 64, asks: [updates(0, 1, [reply])], problem });
  }),

  story('a replayed head is no news, and ends as a stall', (s) => {
    const start = s.begin();
    const [older, newer] = [s.block(49), s.block(50)];
    const unsigned = s.head(s.block(50, { label: 'unsigned' }), { committee: s.chain.committee(0, 'rival') });
    s.poll({ at: 51, asks: [finality(), s.head(newer)], heads: [newer, start] });
    s.poll({ at: 51, seconds: 4, asks: [unsigned] });
    s.poll({ at: 60, asks: [finality(), s.head(older)] });
    s.poll({ at: 60, seconds: 1, asks: [s.head(newer)], problem: 'STALLED' });
    const next = s.block(60, { parent: newer });
    s.poll({ at: 61, asks: [s.head(next)], heads: [next, newer, start] });
  }),

  story('two committees for one period stop it for good, but only if both were signed', (s) => {
    const start = s.begin();
    const right = s.block(60);
    const wrong = s.block(61, { nextCommittee: s.chain.committee(1, 'rival') });
    const unsigned = s.chain.update(wrong, { committee: s.chain.committee(0, 'rival') });
    s.poll({ at: 128, asks: [updates(0, 2, [s.chain.update(right), unsigned])], heads: [right, start], problem });
    const stopped = { problem: 'CONFLICTING_COMMITTEES', heads: [], finalized: null };
    s.poll({ at: 129, asks: [updates(1, 1, [s.chain.update(wrong)])], ...stopped });
    s.poll({ at: 130, asks: [], ...stopped });
  }),

  story(
    "the server's forks are compared, and never adopted",
    (s) => {
      const start = s.begin();
      const specs = [
        [{ GLOAS_FORK_EPOCH: '6' }, true],
        [500, true],
        [{ HEZE_FORK_VERSION: '0x08000009', HEZE_FORK_EPOCH: NEVER, ALTAIR_FORK_EPOCH: '1' }, false],
        [404, false],
        [{ FULU_FORK_VERSION: '0x06000001' }, true],
        [{}, false],
        [{ GLOAS_FORK_EPOCH: undefined, GLOAS_FORK_VERSION: undefined }, true],
        [{}, false],
        [{ HEZE_FORK_VERSION: '0x08000009', HEZE_FORK_EPOCH: '9000' }, true],
      ];
      specs.forEach(([spec, differs], hours) => {
        const asks = [s.spec(spec), finality(), s.head(start)];
        const warnings = differs ? ['OTHER_CONFIG'] : [];
        s.poll({ at: 49 + HOUR_SLOTS * (hours + 1), asks, problem: 'STALLED', warnings });
      });
      const late = new BeaconChain({ ...CONFIG, ...LONG_PERIOD, GLOAS_FORK_EPOCH: NEVER });
      const block = late.addBlock({ slot: 48 + HOUR_SLOTS * 10, execution: FORGED });
      const asks = [s.spec({ GLOAS_FORK_EPOCH: NEVER }), finality(), optimistic(late.optimisticUpdate(block))];
      s.poll({ at: block.slot + 1, asks, problem });
    },
    LONG_PERIOD,
  ),

  story('a reply of an unknown fork is a problem until a known one comes', (s) => {
    const start = s.begin();
    const head = s.block(49);
    const unknown = { ...s.chain.optimisticUpdate(head), version: 'heze' };
    s.poll({ at: 50, asks: [finality(), optimistic(unknown)], problem: 'UNKNOWN_FORK' });
    s.poll({ at: 51, asks: [s.head(start)] });
    s.poll({ at: 64, asks: [updates(0, 1, [{ version: 'heze', data: {} }])], problem: 'UNKNOWN_FORK' });
  }),

  story(
    'it stops asking when an unknown fork of its own config begins',
    (s) => {
      const start = s.block(48);
      s.checkpoint = start.root;
      const stored = record(start);
      s.poll({ at: 55, asks: [s.spec(404), ...s.quietStart(start)], heads: [start], finalized: start, stored });
      s.poll({ at: 56, asks: [], offers: [s.head(s.block(55))], problem: 'UNKNOWN_FORK' });
    },
    { HEZE_FORK_VERSION: '0x08000009', HEZE_FORK_EPOCH: '7' },
  ),
];
