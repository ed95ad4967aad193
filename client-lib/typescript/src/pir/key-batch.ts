import { randomBytes } from '@noble/hashes/utils.js';
import type { Target } from './addressing.js';
import { keyPair } from './dpf.js';
import { deal, decode, foldedBytes } from './folds.js';
import { keysByStripe, type Lanes, match, MISFIT } from './lanes.js';
import type { BatchCode } from '../transport/messages.js';
import type { Table } from '../view/manifest.js';
import { contentsIn, isSealed } from './rows.js';
import { mapYielding } from '../yielding.js';

/** What the rows of one key hold. */
export interface Found {
  /** Whether all rows of its message had the right seals, those without the key included. */
  readonly isIntact: boolean;
  /** Whether one of its rows got no key in the lanes or folds, so that contents may be missing. */
  readonly isMisfit: boolean;
  /** All contents with the key's tag: usually one or none. */
  readonly contents: readonly Uint8Array[];
}

/** The keys for one way. */
interface WayBatch {
  /** The key of each lookup. */
  readonly keyOf: readonly number[];
  /** The row that each key selects, if any. In folds, every key has one. */
  readonly rowOf: readonly (number | undefined)[];
  readonly pairs: readonly (readonly [Uint8Array, Uint8Array])[];
}

/** The DPF keys of the lookups in one message: one pair for each lookup and way, or those of some lanes. Secret. */
export class KeyBatch {
  private constructor(
    private readonly table: Table,
    readonly targets: readonly Target[],
    private readonly ways: readonly WayBatch[],
    readonly code: BatchCode,
  ) {}

  /** Makes keys without lanes or folds, at once. */
  static of(table: Table, targets: readonly Target[]): KeyBatch {
    return new KeyBatch(
      table,
      targets,
      table.seeds.ways.map((_, way) => wayBatch(table, targets, way)),
      { lanes: 0, folds: 0 },
    );
  }

  /** Makes keys, and lets the event loop run between the ways. */
  static async yielding(
    table: Table,
    targets: readonly Target[],
    lanes: Lanes | undefined,
    folds: number,
  ): Promise<KeyBatch> {
    const ways = await mapYielding(table.seeds.ways, (_, way) => wayBatch(table, targets, way, lanes, folds));
    return new KeyBatch(table, targets, ways, { lanes: lanes?.lanes ?? 0, folds });
  }

  /** By way and key. */
  get pairs(): WayBatch['pairs'][] {
    return this.ways.map(({ pairs }) => pairs);
  }

  /** The length of a node's answer for one way. */
  get wayBytes(): number {
    const { rowBytes } = this.table.schema;
    return this.ways[0].pairs.length * (this.code.folds > 0 ? foldedBytes(rowBytes) : rowBytes);
  }

  /** Reads the sum of all answers, by way. Treats all keys alike, whatever their rows hold. */
  async read(sums: readonly Uint8Array[]): Promise<Found[]> {
    const { schema } = this.table;
    const { folds } = this.code;
    const decoded = await mapYielding(sums, (rows, way) =>
      folds > 0 ? decode(folds, this.ways[way].rowOf as number[], rows, schema.rowBytes) : { rows, isExact: true },
    );
    const rowAt = (way: number, key: number) =>
      decoded[way].rows.subarray(key * schema.rowBytes, (key + 1) * schema.rowBytes);
    const seals = await mapYielding(this.ways, ({ rowOf }, way) =>
      rowOf.map((row, key) =>
        row === undefined ? !rowAt(way, key).some(Boolean) : isSealed(way, row, rowAt(way, key)),
      ),
    );
    const isIntact = !seals.flat().includes(false) && decoded.every(({ isExact }) => isExact);
    return mapYielding(this.targets, ({ tag }, lookup) => {
      const keys = this.ways.map(({ keyOf }) => keyOf[lookup]);
      const contents = keys.flatMap((key, way) => (key === MISFIT ? [] : contentsIn(schema, rowAt(way, key), tag)));
      return { isIntact, isMisfit: keys.includes(MISFIT), contents };
    });
  }
}

function wayBatch(
  { seeds, schema, rowsPerWay }: Table,
  targets: readonly Target[],
  way: number,
  lanes?: Lanes,
  folds = 0,
): WayBatch {
  const rows = targets.map((target) => target.rows[way]);
  let keyOf = [...rows.keys()];
  let rowOf: (number | undefined)[] = rows;
  if (lanes) {
    keyOf = match(rows, keysByStripe(lanes, seeds.ways[way], schema.rowBytes));
    rowOf = Array.from({ length: lanes.lanes * lanes.keysPerLane }, (_, key) => rows[keyOf.indexOf(key)]);
  } else if (folds > 0) {
    rowOf = deal(rows, folds, rowsPerWay, schema.rowBytes);
    keyOf = rows.map((row) => rowOf.indexOf(row));
  }
  const random = randomBytes(32 * rowOf.length);
  const pairs = rowOf.map((row, key) => keyPair(rowsPerWay, row, random.subarray(32 * key, 32 * key + 32)));
  return { keyOf, rowOf, pairs };
}
