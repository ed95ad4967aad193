// From which checkpoint the light client starts.
import { bareRecord, changed, DAY_SLOTS, finality, ONE_PERIOD, only, optimistic } from './story.mjs';
import { record, serversCheckpoint, story } from './story.mjs';

const TWO_WEEKS = 14 * DAY_SLOTS;
const STALE = 'STALE_CHECKPOINT';
const TRUSTED = ['TRUSTED_CHECKPOINT'];

export const STARTING = [
  story('a restart begins at the newest stored checkpoint', (s) => {
    const start = s.begin();
    const finalized = s.block(56);
    const head = s.block(57, { finalized });
    const asks = [finality(s.chain.finalityUpdate(head)), optimistic(500)];
    const stored = record(finalized, start);
    s.poll({ at: 58, asks, heads: [head, start], finalized, stored, problem: 'UNREACHABLE' });
    s.poll({ at: 59, restart: true, asks: [s.spec(), finality(), s.head(finalized)], ...only(finalized) });
  }),

  story("if the bootstrap of a stored checkpoint is withheld, it begins at the user's", (s) => {
    const [given, later] = [s.block(48), s.block(56)];
    s.checkpoint = given.root;
    s.stored = bareRecord(later, given);
    s.poll({ at: 57, asks: [s.spec(), s.bootstrap(later, 503)], problem: 'UNREACHABLE' });
    s.poll({ at: 58, asks: [s.bootstrap(later, 500), ...s.quietStart(given)], ...only(given), stored: record(given) });
  }),

  story("withholding the user's checkpoint forces neither the server's nor a stored one of another origin", (s) => {
    const [other, given] = [s.block(40), s.block(48)];
    s.checkpoint = given.root;
    s.stored = record(other, other, true);
    const offers = [serversCheckpoint(other), s.bootstrap(other)];
    const asks = [s.bootstrap(given, 404), s.head(given)];
    s.poll({ at: 49, asks: [s.spec(), ...asks], offers, problem: 'CHECKPOINT_NOT_SERVED' });
    s.poll({ at: 50, asks: s.quietStart(given), ...only(given), stored: record(given) });
  }),

  story('a server without the light-client API is told from one without the checkpoint', (s) => {
    const given = s.block(48);
    s.checkpoint = given.root;
    s.poll({ at: 49, asks: [s.spec(), s.bootstrap(given, 404), optimistic(404)], problem: 'NO_LIGHT_CLIENT_API' });
    s.poll({ at: 50, asks: [s.bootstrap(given, 501), optimistic(501)], problem: 'NO_LIGHT_CLIENT_API' });
    s.poll({ at: 51, asks: [s.bootstrap(given, 400), s.head(given)], problem: 'CHECKPOINT_NOT_SERVED' });
    s.poll({ at: 52, asks: [s.bootstrap(given, 404), optimistic(0)], problem: 'UNREACHABLE' });
  }),

  story('a false bootstrap is refused', (s) => {
    const given = s.block(48);
    s.checkpoint = given.root;
    const right = s.chain.bootstrap(given);
    const other = s.chain.bootstrap(s.block(48, { label: 'rival' }));
    const problem = 'INVALID_UPDATE';
    s.poll({ at: 49, asks: [s.spec(), s.bootstrap(given, other)], problem });
    for (const change of [
      (data) => (data.current_sync_committee = s.chain.committee(0, 'rival').toJson()),
      (data) => (data.header.execution_block_hash = other.data.header.execution_block_hash),
      (data) => data.current_sync_committee_branch.fill(`0x${'00'.repeat(32)}`),
    ]) {
      s.poll({ at: 49, asks: [s.bootstrap(given, changed(right, change))], problem });
    }
    s.poll({ at: 49, asks: [s.bootstrap(given, { ...right, version: 'heze' })], problem: 'UNKNOWN_FORK' });
  }),

  story('a checkpoint from before Capella is refused', (s) => {
    const given = s.block(7);
    s.checkpoint = given.root;
    s.poll({ at: 9, asks: [s.spec(), s.bootstrap(given)], problem: 'INVALID_UPDATE' });
  }),

  story('a checkpoint from the future is refused', (s) => {
    const given = s.block(48);
    s.checkpoint = given.root;
    s.poll({ at: 46, asks: [s.spec(), s.bootstrap(given)], problem: 'FUTURE_SLOT' });
  }),

  story(
    "under Gloas the user's checkpoint is good for 7 days, and a stale one is fetched once",
    (s) => {
      const given = s.block(48);
      s.checkpoint = given.root;
      const at = 48 + 7 * DAY_SLOTS;
      const started = { ...only(given), stored: record(given), problem: 'STALLED' };
      s.poll({ at, asks: [s.spec(), ...s.quietStart(given)], ...started });
      s.poll({ at, seconds: 1, asks: [s.bootstrap(given)], heads: [], finalized: null, problem: STALE });
      s.poll({ at: at + 1, asks: [], offers: [s.bootstrap(given)], problem: STALE });
    },
    ONE_PERIOD,
  ),

  story(
    "a stale checkpoint of the user's is fine while a fresh one descends from it",
    (s) => {
      const [given, later] = [s.block(48), s.block(48 + 2 * TWO_WEEKS)];
      s.checkpoint = given.root;
      s.stored = record(later, given);
      const offers = [s.bootstrap(given), s.bootstrap(later)];
      s.poll({ at: later.slot + 1, asks: [s.spec(), finality(), s.head(later)], offers, ...only(later) });
      const asks = [s.spec(), s.bootstrap(given, 404), s.head(later)];
      const nothing = { heads: [], finalized: null };
      s.poll({ at: later.slot + TWO_WEEKS + 1, restart: true, asks, ...nothing, problem: STALE });
    },
    ONE_PERIOD,
  ),

  story("without a checkpoint it trusts the server's, and keeps saying so", (s) => {
    const first = s.block(48);
    const finalized = s.block(56);
    const head = s.block(57, { finalized });
    s.poll({
      at: 49,
      asks: [s.spec({ GLOAS_FORK_EPOCH: '4' }), serversCheckpoint(first), ...s.quietStart(first)],
      ...only(first),
      warnings: ['OTHER_CONFIG', ...TRUSTED],
      stored: record(first, first, true),
    });
    const asks = [finality(s.chain.finalityUpdate(head)), s.head(head)];
    s.poll({ at: 58, asks, heads: [head, first], finalized, stored: record(finalized, first, true) });
    const again = [s.spec(), finality(), s.head(finalized)];
    s.poll({ at: 59, restart: true, asks: again, ...only(finalized), warnings: TRUSTED });
  }),

  story('naming the trusted origin as the checkpoint ends the warning', (s) => {
    const [origin, later] = [s.block(48), s.block(56)];
    s.checkpoint = origin.root;
    s.stored = record(later, origin, true);
    s.poll({ at: 57, asks: [s.spec(), finality(), s.head(later)], ...only(later), stored: record(later, origin) });
  }),

  story('without a checkpoint, a stored one is used, and withholding it forces no other', (s) => {
    const [origin, later, offered] = [s.block(40), s.block(48), s.block(56)];
    s.stored = bareRecord(later, origin);
    const offers = [serversCheckpoint(offered), s.bootstrap(offered), s.bootstrap(origin)];
    const asks = [s.spec(), s.bootstrap(later, 404), s.head(offered)];
    s.poll({ at: 57, asks, offers, problem: 'CHECKPOINT_NOT_SERVED' });
    s.poll({ at: 58, asks: s.quietStart(later), offers, ...only(later), stored: record(later, origin) });
  }),

  story(
    "a stale stored checkpoint that began with the user's is not replaced by the server's",
    (s) => {
      const [old, offered] = [s.block(48), s.block(56 + TWO_WEEKS)];
      s.stored = record(old);
      const offers = [serversCheckpoint(offered), s.bootstrap(offered)];
      s.poll({ at: offered.slot + 1, asks: [s.spec()], offers, problem: STALE });
    },
    ONE_PERIOD,
  ),

  story(
    "a stale stored checkpoint that began with the server's is replaced, once the server is in sync",
    (s) => {
      const [old, fresh] = [s.block(48), s.block(56 + TWO_WEEKS)];
      s.stored = record(old, old, true);
      const at = fresh.slot + 1;
      s.poll({ at, asks: [s.spec(), serversCheckpoint(old), s.bootstrap(old)], problem: STALE });
      s.poll({ at: at + 1, asks: [serversCheckpoint(old)], offers: [s.bootstrap(old)], problem: STALE });
      const asks = [serversCheckpoint(fresh), ...s.quietStart(fresh)];
      s.poll({ at: at + 2, asks, ...only(fresh), warnings: TRUSTED, stored: record(fresh, fresh, true) });
    },
    ONE_PERIOD,
  ),

  story('an unreadable record is reported, and counts as none', (s) => {
    const given = s.block(48);
    s.checkpoint = given.root;
    s.stored = { ...record(given), root: '0x12' };
    const warnings = ['DAMAGED_CHECKPOINT'];
    s.poll({ at: 49, asks: [s.spec(), ...s.quietStart(given)], ...only(given), stored: record(given), warnings });
  }),
];
