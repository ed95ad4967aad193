import { randomBytes } from '@noble/hashes/utils.js';
import { type Target, targetOf } from './addressing.js';
import { type BlockChoice, epochOf } from './agreement.js';
import { shuffled } from './batch.js';
import type { CommonView, CommonViews } from './common.js';
import { keyPair } from './dpf.js';
import { misbehaves, MorphogenError } from './failure.js';
import type { Manifest } from './manifest.js';
import type { WayRows } from './messages.js';
import type { Nodes } from './nodes.js';
import { contentsWithoutRow, type OverflowEntry } from './overflow.js';
import type { Overflows } from './overflows.js';
import { DEADLINE_MILLIS, planOf, queryTo, type ShardPlan, type TablePlan } from './plan.js';
import { contentsIn, isSealed } from './rows.js';
import { Turns } from './turns.js';
import type { Epoch } from './view.js';

/** Messages of lookups that are on their way at once. Nodes refuse more than 64 on a connection. */
const MOST_MESSAGES = 32;
const MOST_MESSAGES_OF_ONE_CALL = 4;
/** The most that parties can make a client fetch for one code (EIP-7954). */
const MOST_STATED_CODE_BYTES = 65_536;

/** Keys to look up in one table. Secret. */
export interface TableKeys {
  readonly table: string;
  readonly keys: readonly Uint8Array[];
}

/** What the rows of one key hold. */
export interface Found {
  /** Whether all rows had the right seals, those without the key included. */
  readonly isIntact: boolean;
  /** All contents with the key's tag: usually one or none. */
  readonly contents: readonly Uint8Array[];
}

export interface TableAnswers {
  /** When the last answer of the call arrived, as `performance.now()` tells it. */
  readonly answeredAt: number;
  /** In the order of the keys. */
  readonly found: readonly Found[];
  /**
   * Returns what stands under a key that no row may hold. It needs no lookup, since the whole list of such keys is
   * there.
   */
  withoutRow(key: Uint8Array): Uint8Array[];
}

/**
 * Looks keys up. What is sent, to whom and in which order depends only on the tables, the number of keys and the
 * parties' views, never on the keys (docs/protocol.md, "A lookup").
 */
export class Lookups {
  private readonly turns = new Turns(MOST_MESSAGES);

  constructor(
    private readonly views: Pick<CommonViews, 'current'>,
    private readonly nodes: readonly [Nodes, Nodes],
    private readonly overflows: Overflows,
  ) {}

  /** Begins lookups in the state after one block, all with the same views. */
  async at(block: BlockChoice): Promise<EpochLookups> {
    const view = await this.views.current();
    return new EpochLookups(this, view, epochOf(view.agreement, block));
  }

  /** Looks keys up in several tables at once. Reads the answers when all of them are there. */
  async ask(view: CommonView, epoch: Epoch, tables: readonly TableKeys[]): Promise<TableAnswers[]> {
    const unplaced = this.overflows.of(view, epoch);
    const plans = tables.map(({ table }) => planOf(view, epoch, table));
    const turns = new Turns(MOST_MESSAGES_OF_ONE_CALL);
    const asked = tables.map(({ keys }, i) => {
      const plan = plans[i];
      const { seeds, rowsPerWay } = plan.table;
      // Keys are in random order: a party that lies about one row would have to guess its place in the message too.
      const order = shuffled(keys.map((key, place) => ({ place, target: targetOf(seeds, rowsPerWay, key) })));
      const sums = dividedBy(plan.keysPerMessage, order).map((message) => {
        const targets = message.map(({ target }) => target);
        return turns.run(() => this.turns.run(() => this.send(plan, targets)));
      });
      return { plan, order, sums: Promise.all(sums) };
    });
    try {
      const [overflow, ...sums] = await Promise.all([unplaced, ...asked.map((table) => table.sums)]);
      const answeredAt = performance.now();
      return asked.map(({ plan, order }, i) => ({ answeredAt, ...answersOf(plan, order, sums[i], overflow) }));
    } catch (error) {
      turns.dropWaiting();
      throw error;
    }
  }

  /** Sends keys for these targets to all shards of both parties, and returns the sum of their answers: rows by way. */
  private async send({ table, shards }: TablePlan, targets: readonly Target[]): Promise<Uint8Array[]> {
    const pairs = table.seeds.ways.map((_, way) =>
      targets.map(({ rows }) => keyPair(table.rowsPerWay, rows[way], randomBytes(32))),
    );
    const sums = pairs.map(() => new Uint32Array((targets.length * table.schema.rowBytes) / 4));
    await Promise.all(
      shards.map(async (shard) => {
        const nodes = this.nodes[shard.party];
        const attempts = nodes.attempts(shard.replicas);
        if (attempts.length === 0) {
          throw new MorphogenError('UNAVAILABLE', `Party ${shard.party} has a shard without a node for browsers.`);
        }
        const query = queryTo(shard, table.name, (way) => pairs[way].map((pair) => pair[shard.party]));
        const answer = await nodes.ask(attempts, query, DEADLINE_MILLIS);
        requireAsked(shard, sums[0].byteLength, answer);
        answer.forEach(({ way, rows }) => add(rows, sums[way]));
      }),
    );
    return sums.map((sum) => new Uint8Array(sum.buffer));
  }
}

/** Adds rows to a sum. Takes four bytes at once, for which the rows have to lie at the beginning of their memory. */
function add(rows: Uint8Array, sum: Uint32Array): void {
  const words = new Uint32Array(rows.slice().buffer);
  for (let i = 0; i < sum.length; i++) {
    sum[i] ^= words[i];
  }
}

/** Lookups that all read the state after one block. */
export class EpochLookups {
  constructor(
    private readonly lookups: Lookups,
    private readonly view: CommonView,
    readonly epoch: Epoch,
  ) {}

  get manifest(): Manifest {
    return this.view.manifest;
  }

  /** The length of the longest code if both parties state the same, else 0. */
  get maxCodeBytes(): number {
    const [zero, one] = this.view.views.map(({ maxCodeBytes }) => maxCodeBytes);
    return zero === one && zero <= MOST_STATED_CODE_BYTES ? zero : 0;
  }

  ask(tables: readonly TableKeys[]): Promise<TableAnswers[]> {
    return this.lookups.ask(this.view, this.epoch, tables);
  }
}

function dividedBy<T>(size: number, items: readonly T[]): T[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, i) => items.slice(i * size, (i + 1) * size));
}

function requireAsked({ party, ways }: ShardPlan, rowBytes: number, answer: readonly WayRows[]): void {
  const isAsked = answer.length === ways.length && answer.every(({ way }, i) => way === ways[i].way);
  if (!isAsked || answer.some(({ rows }) => rows.length !== rowBytes)) {
    throw misbehaves(
      party,
      'a node has answered for other ways than it was asked for, or with too many or too few rows',
    );
  }
}

interface Placed {
  readonly target: Target;
  /** The key's place in the caller's list. */
  readonly place: number;
}

/** Reads the answers for all keys alike, whatever their rows hold. */
function answersOf(
  { table, keysPerMessage }: TablePlan,
  order: readonly Placed[],
  sums: readonly Uint8Array[][],
  overflow: readonly OverflowEntry[],
): Omit<TableAnswers, 'answeredAt'> {
  const { schema, seeds, rowsPerWay, name } = table;
  const unplaced = overflow.filter((entry) => entry.table === name);
  const without = ({ rows, tag }: Target) => contentsWithoutRow(schema, unplaced, rows[0], tag);
  const found: Found[] = [];
  order.forEach(({ target, place }, i) => {
    const at = (i % keysPerMessage) * schema.rowBytes;
    const rows = sums[Math.floor(i / keysPerMessage)].map((way) => way.subarray(at, at + schema.rowBytes));
    const seals = rows.map((row, way) => isSealed(way, target.rows[way], row));
    const contents = [...rows.flatMap((row) => contentsIn(schema, row, target.tag)), ...without(target)];
    found[place] = { isIntact: !seals.includes(false), contents };
  });
  return { found, withoutRow: (key) => without(targetOf(seeds, rowsPerWay, key)) };
}
