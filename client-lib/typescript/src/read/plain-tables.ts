import { hexToBytes } from '@noble/hashes/utils.js';
import { dividedBy } from './batch.js';
import { asFailure } from '../failure.js';
import { type Target, targetOf } from '../pir/addressing.js';
import { contentsWithoutRow, type OverflowEntry } from '../pir/overflow.js';
import { Overflows } from '../pir/overflows.js';
import { planOf, type ShardPlan } from '../pir/plan.js';
import type { Attempt } from './plain-sources.js';
import type { Nodes } from '../transport/nodes.js';
import { type KeyInWays, keysPerPlainRead, readPlain } from '../transport/plain-call.js';
import { Turns } from '../turns.js';
import type { CommonView } from '../view/common.js';
import type { Table } from '../view/manifest.js';
import type { Epoch } from '../view/view.js';
import { mapYielding } from '../yielding.js';

/** Each call is a WebSocket with up to 1 MiB, and a line of 8 Mbit/s must bring them all within the deadline. */
const MAX_CALLS = 6;

/** All readers of a client share its calls. */
const turnsOf = new WeakMap<readonly Nodes[], Turns>();

interface Located extends Target {
  readonly key: string;
}

interface Message {
  /** Its number among the messages to its shard. */
  readonly place: number;
  readonly shard: ShardPlan;
  readonly keys: readonly KeyInWays[];
}

/** Fetches the items under keys at one epoch, from the shards that have their rows. Verifies nothing. Keys are in hex. */
export class PlainTables {
  private readonly turns: Turns;
  private readonly overflows: Overflows;
  private readonly unplaced = new Map<string, readonly OverflowEntry[]>();

  constructor(
    private readonly nodes: readonly [Nodes, Nodes],
    private readonly view: CommonView,
    private readonly epoch: Epoch,
  ) {
    this.turns = turnsOf.get(nodes) ?? new Turns(MAX_CALLS);
    turnsOf.set(nodes, this.turns);
    this.overflows = new Overflows(nodes);
  }

  /**
   * Returns what the rows and the overflow have under each of these distinct keys. A party that has failed in this
   * attempt is asked no more, and its keys are left out.
   */
  async fetch(attempt: Attempt, name: string, keys: readonly string[]): Promise<Map<string, Uint8Array[]>> {
    const { table, shards } = planOf(this.view, this.epoch, name);
    const located = await mapYielding(keys, (key) => locate(table, key));
    const messages = await mapYielding(shards, (shard) =>
      messagesTo(
        shard,
        table,
        located.filter(({ key }) => attempt.party(key) === shard.party),
      ),
    );
    const found = new Map(keys.map((key) => [key, [] as Uint8Array[]]));
    const [overflow] = await Promise.all([
      this.overflows.of(this.view, this.epoch),
      // All shards of both parties take turns.
      ...messages
        .flat()
        .sort((one, other) => one.place - other.place)
        .map((message) => this.turns.run(() => this.send(attempt, table, message, found))),
    ]);
    const unplaced = overflow.filter((entry) => entry.table === name);
    this.unplaced.set(name, unplaced);
    await mapYielding(located, ({ key, rows, tag }) =>
      attempt.failures.has(attempt.party(key))
        ? found.delete(key)
        : found.get(key)!.push(...contentsWithoutRow(table.schema, unplaced, rows[0], tag)),
    );
    return found;
  }

  /** Returns what the overflow has under a key; nothing before the table's first `fetch`. */
  withoutRow(name: string, key: string): Uint8Array[] {
    const table = this.view.manifest.tables.get(name)!;
    const { rows, tag } = locate(table, key);
    return contentsWithoutRow(table.schema, this.unplaced.get(name) ?? [], rows[0], tag);
  }

  private async send(
    attempt: Attempt,
    table: Table,
    { shard, keys }: Message,
    found: Map<string, Uint8Array[]>,
  ): Promise<void> {
    const { party, replicas } = shard;
    const node = attempt.failures.has(party) ? undefined : attempt.node(party, replicas);
    if (node !== undefined) {
      try {
        const answer = await readPlain(this.nodes[party], node, shard, table, keys);
        answer.forEach((items, i) => found.get(keys[i].key)!.push(...items));
      } catch (error) {
        attempt.failed(party, [node], asFailure(error));
      }
    }
  }
}

function locate({ seeds, rowsPerWay }: Table, key: string): Located {
  return { key, ...targetOf(seeds, rowsPerWay, hexToBytes(key)) };
}

function messagesTo(shard: ShardPlan, table: Table, keys: readonly Located[]): Message[] {
  const held = keys.flatMap(({ key, rows }) => {
    const ways = shard.ways.filter(({ way, spans }) => {
      const chunk = Math.floor(rows[way] / table.chunkRows);
      return spans.some(({ first, count }) => first <= chunk && chunk < first + count);
    });
    return ways.length === 0 ? [] : [{ key, ways: ways.map(({ way }) => way) }];
  });
  return dividedBy(keysPerPlainRead(table), held).map((some, place) => ({ place, shard, keys: some }));
}
