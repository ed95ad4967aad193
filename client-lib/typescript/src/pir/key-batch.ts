import { randomBytes } from '@noble/hashes/utils.js';
import type { Target } from './addressing.js';
import { keyPair } from './dpf.js';
import { keysOf, type Lanes, match, MISFIT } from './lanes.js';
import type { Table } from '../view/manifest.js';
import { contentsIn, isSealed } from './rows.js';

/** What the rows of one key hold. */
export interface Found {
  /** Whether all rows of its message had the right seals, those without the key included. */
  readonly isIntact: boolean;
  /** Whether one of its rows got no key in the lanes, so that contents may be missing. */
  readonly isMisfit: boolean;
  /** All contents with the key's tag: usually one or none. */
  readonly contents: readonly Uint8Array[];
}

/** The DPF keys of the lookups in one message: one pair for each lookup and way, or those of some lanes. Secret. */
export class KeyBatch {
  /** 0 without. */
  readonly lanes: number;
  /** By way and key. */
  readonly pairs: readonly (readonly [Uint8Array, Uint8Array])[][];
  /** By way, the key of each lookup. */
  private readonly keyOf: readonly number[][];
  /** By way, the row that each key selects, if any. */
  private readonly rowOf: readonly (number | undefined)[][];

  constructor(
    private readonly table: Table,
    readonly targets: readonly Target[],
    lanes?: Lanes,
  ) {
    const { seeds, schema, rowsPerWay } = table;
    this.lanes = lanes?.lanes ?? 0;
    this.keyOf = seeds.ways.map((seed, way) => {
      const rows = targets.map((target) => target.rows[way]);
      return lanes ? match(rows, (row) => keysOf(lanes, seed, schema.rowBytes, row)) : [...rows.keys()];
    });
    this.rowOf = this.keyOf.map((keys, way) =>
      Array.from(
        { length: lanes ? lanes.lanes * lanes.keysPerLane : keys.length },
        (_, key) => targets[keys.indexOf(key)]?.rows[way],
      ),
    );
    this.pairs = this.rowOf.map((rows) => {
      const random = randomBytes(32 * rows.length);
      return rows.map((row, key) => keyPair(rowsPerWay, row, random.subarray(32 * key, 32 * key + 32)));
    });
  }

  /** Reads the sum of all answers, by way. Treats all keys alike, whatever their rows hold. */
  read(sums: readonly Uint8Array[]): Found[] {
    const { schema } = this.table;
    const rowAt = (way: number, key: number) => sums[way].subarray(key * schema.rowBytes, (key + 1) * schema.rowBytes);
    const seals = this.rowOf.flatMap((rows, way) =>
      rows.map((row, key) =>
        row === undefined ? !rowAt(way, key).some(Boolean) : isSealed(way, row, rowAt(way, key)),
      ),
    );
    const isIntact = !seals.includes(false);
    return this.targets.map(({ tag }, lookup) => {
      const keys = this.keyOf.map((ofWay) => ofWay[lookup]);
      const contents = keys.flatMap((key, way) => (key === MISFIT ? [] : contentsIn(schema, rowAt(way, key), tag)));
      return { isIntact, isMisfit: keys.includes(MISFIT), contents };
    });
  }
}
