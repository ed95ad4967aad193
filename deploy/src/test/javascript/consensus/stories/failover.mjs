// Several servers, of which some fail, lie, hang or lag.
import { bareRecord, DAY_SLOTS, finality, on, ONE_PERIOD, only, optimistic, record } from './story.mjs';
import { serversCheckpoint, story, taking, updates } from './story.mjs';

const FAILED = ['SERVER_FAILED'];
const TRUSTED = ['TRUSTED_CHECKPOINT'];
const TIMEOUT_SECONDS = 10;

/** @type {(servers: number, ...rest: Parameters<typeof story>) => ReturnType<typeof story>} */
const withServers = (servers, name, write, config) => story(name, (s) => write(Object.assign(s, { servers })), config);

/** @typedef {import('./story.mjs').Exchange} Exchange */
/** @type {(s: import('./story.mjs').Story, head: import('../chain.mjs').Block, server?: number) => Exchange[]} */
const firstTurn = (s, head, server = 2) => on(server, s.spec(), finality(), s.head(head));

export const FAILOVER = [
  withServers(2, 'the first of two servers answers 404 from the fork on', (s) => {
    const start = s.begin(38);
    const [first, next] = [s.block(40), s.block(41)];
    const asks = [finality(), optimistic(404), ...firstTurn(s, first)];
    s.poll({ at: 41, asks, heads: [first, start], warnings: FAILED, fork: 'Gloas', blamed: [1] });
    s.poll({ at: 42, asks: on(2, finality(), s.head(next)), heads: [next, first, start] });
  }),

  withServers(2, 'the first of two servers repeats itself from the fork on', (s) => {
    const start = s.begin(39);
    const head = s.block(42);
    s.poll({ at: 42, seconds: 11, asks: [finality(), s.head(start)] });
    const asks = [s.head(start), ...firstTurn(s, head)];
    s.poll({ at: 43, asks, heads: [head, start], warnings: FAILED, fork: 'Gloas', blamed: [1] });
    s.poll({ at: 43, seconds: 4, asks: on(2, s.head(head)) });
  }),

  story('the only server ends at a fork, which is named, also after a restart', (s) => {
    const start = s.begin(38);
    s.poll({ at: 39, asks: [optimistic(404)], problem: 'NO_LIGHT_CLIENT_API' });
    s.poll({ at: 40, asks: [finality(), optimistic(404)], problem: 'NO_LIGHT_CLIENT_API', fork: 'Gloas' });
    s.poll({ at: 41, asks: [optimistic(500)], problem: 'UNREACHABLE' });
    s.poll({ at: 50, restart: true, asks: [s.spec(), finality(), s.head(start)], problem: 'STALLED' });
  }),

  story(
    'a stall from long before a fork does not name it, but missing routes do',
    (s) => {
      const start = s.begin();
      s.poll({ at: 90, asks: [finality(), s.head(start)], problem: 'STALLED' });
      s.poll({ at: 91, asks: [optimistic(404)], problem: 'NO_LIGHT_CLIENT_API', fork: 'Gloas' });
    },
    { ...ONE_PERIOD, GLOAS_FORK_EPOCH: '11' },
  ),

  withServers(2, 'a server that advances, but stays four slots behind, is replaced', (s) => {
    const start = s.begin();
    const [late, head] = [s.block(49), s.block(52)];
    const asks = [finality(), s.head(late), ...firstTurn(s, head)];
    s.poll({ at: 53, asks, heads: [head, late, start], warnings: FAILED, blamed: [1] });
    s.poll({ at: 53, seconds: 4, asks: on(2, s.head(head)) });
  }),

  withServers(
    2,
    'a server that withholds finality is replaced',
    (s) => {
      const start = s.begin();
      const finalized = s.block(64);
      const head = s.block(81, { finalized });
      const asks = [finality(), s.head(head), ...on(2, s.spec(), finality(s.chain.finalityUpdate(head)), s.head(head))];
      const stored = record(finalized, start);
      s.poll({ at: 82, asks, heads: [head, start], finalized, stored, warnings: FAILED, blamed: [1] });
      s.poll({ at: 83, asks: on(2, s.head(head)) });
    },
    ONE_PERIOD,
  ),

  withServers(
    4,
    'servers that lie are passed over, and reported for an hour',
    (s) => {
      const start = s.begin();
      const head = s.block(49);
      const asks = [
        s.head(head, { committee: s.chain.committee(0, 'rival') }),
        ...on(2, s.spec({ GLOAS_FORK_EPOCH: '6' }), finality({ version: 'heze', data: {} })),
        ...firstTurn(s, s.block(99), 3),
        ...firstTurn(s, head, 4),
      ];
      s.poll({ at: 49, asks, heads: [head, start], warnings: [...FAILED, ...FAILED, ...FAILED], blamed: [1, 2, 3] });
      const finalized = s.block(336);
      const later = s.block(348, { finalized });
      const state = { heads: [later, head, start], finalized, stored: record(finalized, start) };
      s.poll({ at: 348, asks: on(4, finality(s.chain.finalityUpdate(later)), s.head(later)), ...state });
      s.poll({ at: 349, asks: on(4, s.spec(), s.head(later)), warnings: [], blamed: [] });
    },
    ONE_PERIOD,
  ),

  withServers(2, 'it is a problem only while all servers fail, and a replaced one can return', (s) => {
    const start = s.begin();
    s.poll({ at: 49, asks: [optimistic(0), ...on(2, s.spec(0), finality(0))], problem: 'UNREACHABLE' });
    s.poll({
      at: 49,
      asks: [optimistic(404), ...on(2, optimistic(0))],
      problem: 'NO_LIGHT_CLIENT_API',
      blamed: [1, 2],
    });
    s.poll({ at: 49, asks: [s.head(start)], blamed: [] });
    s.poll({ at: 49, asks: [optimistic(429), ...on(2, s.head(start))], warnings: FAILED, blamed: [1] });
    s.poll({
      at: 49,
      asks: [...on(2, optimistic(0)), s.head(start)],
      warnings: [...FAILED, ...FAILED],
      blamed: [1, 2],
    });
  }),

  withServers(2, 'if the chain itself stalls, no server is blamed or replaced', (s) => {
    const start = s.begin();
    const same = [finality(), s.head(start)];
    s.poll({ at: 52, asks: [...same, ...firstTurn(s, start)] });
    s.poll({ at: 59, asks: [...same, ...on(2, ...same)], problem: 'STALLED' });
    const head = s.block(59);
    s.poll({ at: 60, asks: [finality(), s.head(head)], heads: [head, start] });
  }),

  withServers(2, 'a server that hangs at the start costs one timeout', (s) => {
    const given = s.block(48);
    s.checkpoint = given.root;
    const asks = [taking(TIMEOUT_SECONDS, s.spec(0)), ...on(2, s.spec(), ...s.quietStart(given))];
    s.poll({ at: 49, asks, ...only(given), stored: record(given) });
    s.poll({ at: 50, asks: on(2, finality(), s.head(given)) });
  }),

  withServers(2, 'a server that answers just within the timeout is replaced', (s) => {
    const start = s.begin();
    s.poll({ at: 49, asks: [taking(7, s.head(start))] });
    s.poll({ at: 49, seconds: 8, asks: [taking(9, s.head(start))] });
    s.poll({ at: 51, asks: firstTurn(s, start) });
  }),

  withServers(2, 'a server that trickles committees leaves the rest to the next', (s) => {
    const start = s.begin();
    const [first, second, head] = [s.block(60), s.block(120), s.block(128)];
    const asks = [
      taking(9, updates(0, 2, [s.chain.update(first)])),
      ...on(2, s.spec(), updates(1, 1, [s.chain.update(second)]), s.head(head)),
    ];
    s.poll({ at: 129, asks, heads: [head, second, first, start] });
  }),

  withServers(2, 'a slow server finishes its turn if no other works', (s) => {
    const start = s.begin();
    const head = s.block(49);
    const asks = [taking(9, finality()), ...on(2, s.spec(0), finality(0)), taking(9, s.head(head))];
    s.poll({ at: 50, asks, heads: [head, start], warnings: FAILED, blamed: [2] });
  }),

  withServers(2, 'a slow server finishes its turn if the other has only a stale block', (s) => {
    const start = s.begin();
    const head = s.block(60);
    const asks = [finality(), s.head(start), ...on(2, s.spec(), taking(9, finality()), s.head(head))];
    s.poll({ at: 60, asks, heads: [head, start], warnings: FAILED, blamed: [1] });
  }),

  withServers(2, 'a slow server stays before one that hangs', (s) => {
    const start = s.begin();
    const asks = [taking(TIMEOUT_SECONDS, finality(0)), ...on(2, s.spec(), finality(), taking(9, s.head(start)))];
    s.poll({ at: 50, asks, warnings: FAILED, blamed: [1] });
    s.poll({ at: 51, seconds: 8, asks: on(2, s.head(start)) });
  }),

  withServers(4, 'while one server answers, a poll waits for at most one that hangs', (s) => {
    const start = s.begin();
    const hanging = (server) => on(server, taking(TIMEOUT_SECONDS, s.spec(0)));
    const head = s.block(53);
    s.poll({ at: 52, asks: [finality(), s.head(start), ...hanging(2)] });
    s.poll({ at: 53, asks: [s.head(start), ...hanging(3)] });
    const asks = [finality(), s.head(start), ...firstTurn(s, head, 4)];
    s.poll({ at: 54, asks, heads: [head, start], warnings: FAILED, blamed: [1] });
  }),

  withServers(2, 'conflicting committees stop it, whatever other servers say', (s) => {
    s.begin();
    const blocks = [s.block(60), s.block(61, { nextCommittee: s.chain.committee(1, 'rival') })];
    const both = blocks.map((block) => s.chain.update(block));
    s.poll({ at: 128, asks: [updates(0, 2, both)], problem: 'CONFLICTING_COMMITTEES', heads: [], finalized: null });
  }),

  withServers(
    2,
    'a checkpoint of release 0.7.0 needs one bootstrap, from any server',
    (s) => {
      const [given, later] = [s.block(48), s.block(48 + 20 * DAY_SLOTS)];
      s.checkpoint = given.root;
      s.stored = bareRecord(later, given);
      const at = later.slot + 1;
      // That the user's checkpoint is stale by now must not end the start.
      const lacking = [
        s.spec(),
        s.bootstrap(later, 500),
        s.bootstrap(given),
        ...on(2, s.spec(0), s.bootstrap(later, 0)),
      ];
      s.poll({ at, asks: lacking, problem: 'CHECKPOINT_NOT_SERVED', blamed: [1, 2] });
      const asks = [s.bootstrap(later, 500), ...on(2, ...s.quietStart(later))];
      s.poll({ at, asks, ...only(later), stored: record(later, given), warnings: FAILED, blamed: [1] });
      s.poll({ at, restart: true, asks: [s.spec(), finality(), s.head(later)], warnings: [], blamed: [] });
    },
    ONE_PERIOD,
  ),

  withServers(2, "no server gets to name a checkpoint because another withholds the user's", (s) => {
    const [given, offered] = [s.block(48), s.block(56)];
    s.checkpoint = given.root;
    const lacking = [s.spec(), s.bootstrap(given, 404), s.head(offered)];
    const offers = on(2, serversCheckpoint(offered), s.bootstrap(offered));
    s.poll({ at: 57, asks: [...lacking, ...on(2, ...lacking)], offers, problem: 'CHECKPOINT_NOT_SERVED' });
  }),

  withServers(2, 'without a checkpoint, nothing is used or stored while the servers name different ones', (s) => {
    const [real, forged] = [s.block(48), s.block(48, { label: 'forged' })];
    const offers = [s.bootstrap(forged), ...on(2, s.bootstrap(real))];
    const asks = [s.spec(), serversCheckpoint(forged), ...on(2, serversCheckpoint(real), s.spec())];
    s.poll({ at: 49, asks, offers, problem: 'CONFLICTING_CHECKPOINTS' });
    const agreeing = [serversCheckpoint(real), ...on(2, serversCheckpoint(real)), ...s.quietStart(real)];
    s.poll({ at: 49, asks: agreeing, ...only(real), warnings: TRUSTED, stored: record(real, real, true) });
  }),

  withServers(2, 'servers that are an epoch apart agree on what one has finalized and the other justified', (s) => {
    const [older, newer] = [s.block(40), s.block(48)];
    const asks = [
      s.spec(),
      serversCheckpoint(older, newer),
      ...on(2, serversCheckpoint(newer)),
      ...s.quietStart(newer),
    ];
    s.poll({ at: 49, asks, ...only(newer), warnings: TRUSTED, stored: record(newer, newer, true) });
  }),

  withServers(3, 'servers that name no checkpoint have no say, and each is asked once in a poll', (s) => {
    const block = s.block(48);
    const named = [serversCheckpoint(0), ...on(2, serversCheckpoint(block)), ...on(3, serversCheckpoint(404))];
    const asks = [s.spec(0), ...named, s.bootstrap(block, 0), ...on(2, s.spec(), ...s.quietStart(block))];
    const warnings = [...FAILED, ...TRUSTED];
    s.poll({ at: 49, asks, ...only(block), warnings, blamed: [1], stored: record(block, block, true) });
  }),

  withServers(2, 'if no server names a checkpoint, each is blamed for its own failure', (s) => {
    const asks = [s.spec(0), serversCheckpoint(0), ...on(2, serversCheckpoint(404), s.spec())];
    s.poll({ at: 49, asks, problem: 'UNREACHABLE', blamed: [1, 2] });
  }),

  withServers(2, 'a stale checkpoint is the problem, although the first server is away', (s) => {
    const given = s.block(48);
    s.checkpoint = given.root;
    const asks = [s.spec(0), s.bootstrap(given, 0), ...on(2, s.spec(), s.bootstrap(given))];
    s.poll({ at: 15 * DAY_SLOTS, asks, problem: 'STALE_CHECKPOINT', blamed: [1, 2] });
  }),
];
