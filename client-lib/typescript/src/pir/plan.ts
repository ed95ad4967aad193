import { keyBytes } from './dpf.js';
import { MorphogenError } from '../failure.js';
import { type BatchCode, type EpochName, query, type WayKeys } from '../transport/messages.js';
import type { CommonView } from '../view/common.js';
import type { Table } from '../view/manifest.js';
import type { Epoch, HeldWay, Replica } from '../view/view.js';

/** How long a node may take for a query. The same in all clients, since every query contains it. */
export const DEADLINE_MILLIS = 30_000;

const MOST_KEYS = 256;
const MOST_REQUEST_BYTES = 1 << 20;
const MOST_ANSWER_BYTES = (4 << 20) - (64 << 10);
/** Bytes around each key, row and way in a message; far more than needed. */
const FRAMING_BYTES = 64;

/** A shard that holds a part of a table. */
export interface ShardPlan {
  readonly party: number;
  readonly at: EpochName;
  /** Ascending by way. */
  readonly ways: readonly HeldWay[];
  readonly replicas: readonly Replica[];
}

/** To whom the lookups in a table go. Depends only on the parties' views, the manifest and the epoch. */
export interface TablePlan {
  readonly table: Table;
  /** Those of party 0, then those of party 1, each by id. */
  readonly shards: readonly ShardPlan[];
  readonly keysPerMessage: number;
}

export function planOf({ agreement, manifest }: CommonView, epoch: Epoch, name: string): TablePlan {
  const table = manifest.tables.get(name);
  if (table === undefined) {
    throw new MorphogenError('TABLE_UNKNOWN', `The parties serve no table ${name}.`);
  }
  const shards = agreement.generations.flatMap((generation, party) =>
    [...generation.shards]
      .sort((one, other) => one.id - other.id)
      .map(({ ways, replicas }) => ({
        party,
        at: { generation: generation.number, epoch: epoch.number, digest: epoch.digest },
        ways: ways.filter((of) => of.table === name).sort((one, other) => one.way - other.way),
        replicas,
      }))
      .filter(({ ways }) => ways.length > 0),
  );
  return { table, shards, keysPerMessage: mostKeys(table, shards) };
}

/** Returns the query to a shard; `keysOf` gives the keys for a way. */
export function queryTo(
  shard: ShardPlan,
  table: string,
  keysOf: (way: number) => Uint8Array[],
  code?: BatchCode,
): Uint8Array {
  const ways: WayKeys[] = shard.ways.map(({ way, spans }) => ({ way, chunks: spans, keys: keysOf(way), ...code }));
  return query(shard.at, table, ways, DEADLINE_MILLIS);
}

/** Returns with how many keys a way no request and no answer of any shard is too long. */
function mostKeys({ name, depth, schema, seeds }: Table, shards: readonly ShardPlan[]): number {
  const ways = seeds.ways.length;
  const longest = Math.max(...shards.map((shard) => queryTo(shard, name, () => []).length));
  const inRequest =
    (MOST_REQUEST_BYTES - FRAMING_BYTES * (1 + ways) - longest) / (ways * (keyBytes(depth) + FRAMING_BYTES));
  const inAnswer = MOST_ANSWER_BYTES / (ways * schema.rowBytes);
  return Math.max(1, Math.floor(Math.min(MOST_KEYS, inRequest, inAnswer)));
}
