import { sha256 } from '@noble/hashes/sha2.js';
import { hexToBytes } from '@noble/hashes/utils.js';
import { targetOf } from '../../src/pir/addressing.js';
import { type Seed, seedOf } from '../../src/pir/siphash.js';
import type { Random } from './random.js';

const WAYS = 3;
export const CHUNK_ROWS = 128;

/** A table in memory, and its keys without a row as the overflow has them. */
export class FakeTable {
  readonly ways: Uint8Array[];
  readonly overflow: Uint8Array[] = [];
  private readonly seeds: string[];

  /** @param kind `bytes` for one value a row, `bins` for several */
  constructor(
    readonly name: string,
    readonly kind: 'bytes' | 'bins',
    readonly rowBytes: number,
    readonly rowsPerWay: number,
    random: Random,
  ) {
    this.ways = Array.from({ length: WAYS }, () => new Uint8Array(rowsPerWay * rowBytes));
    this.seeds = Array.from({ length: WAYS + 1 }, () => random.hex(16));
  }

  seedOf(way: number): Seed {
    return seedOf(this.seeds[way]);
  }

  /** Puts a value into the first of its rows that has room, or else into the overflow. */
  put(key: string, value: Uint8Array, hasRow: boolean): void {
    const { tag, rows } = this.target(key);
    const content = this.kind === 'bins' ? item(tag, value) : rowOf(tag, value, this.rowBytes - 8);
    for (let way = 0; way < WAYS && hasRow; way++) {
      const row = this.row(way, rows[way]);
      const used = this.usedBytes(row);
      if (used + content.length <= this.rowBytes - 8) {
        this.insert(row, used, content);
        return;
      }
    }
    // A row of one value waits with all its bytes, except that each second one is of a key that no row may have.
    const waits = this.kind === 'bytes' && this.overflow.length % 2 === 0;
    this.overflow.push(overflowEntry(this.name, rows[0], tag, waits ? content.subarray(8) : value));
  }

  sealAll(): void {
    for (let way = 0; way < WAYS; way++) {
      for (let number = 0; number < this.rowsPerWay; number++) {
        this.seal(way, number);
      }
    }
  }

  seal(way: number, number: number): void {
    const row = this.row(way, number);
    const place = new DataView(new ArrayBuffer(12));
    place.setUint32(0, way);
    place.setBigUint64(4, BigInt(number));
    const hash = sha256.create().update(new Uint8Array(place.buffer)).update(row.subarray(0, -8)).digest();
    row.set(hash.subarray(0, 8), this.rowBytes - 8);
  }

  row(way: number, number: number): Uint8Array {
    return this.ways[way].subarray(number * this.rowBytes, (number + 1) * this.rowBytes);
  }

  target(key: string) {
    const seeds = { ways: this.seeds.slice(0, WAYS).map(seedOf), tag: seedOf(this.seeds[WAYS]) };
    return targetOf(seeds, this.rowsPerWay, hexToBytes(key));
  }

  manifest(): object {
    const { name, kind, rowBytes, rowsPerWay } = this;
    const seeds = { ways: this.seeds.slice(0, WAYS), tag: this.seeds[WAYS] };
    return { name, schema: `${kind}-${rowBytes}`, rowBytes, ways: WAYS, rowsPerWay, chunkRows: CHUNK_ROWS, seeds };
  }

  private usedBytes(row: Uint8Array): number {
    const view = new DataView(row.buffer, row.byteOffset, row.length);
    if (this.kind === 'bytes') {
      return view.getBigUint64(0, true) === 0n ? 0 : row.length;
    }
    let at = 0;
    while (at + 10 <= row.length - 8 && view.getBigUint64(at, true) !== 0n) {
      at += 10 + view.getUint16(at + 8);
    }
    return at;
  }

  /** Keeps the items of a row in the order of their tags. */
  private insert(row: Uint8Array, used: number, content: Uint8Array): void {
    const tagAt = (bytes: Uint8Array, at: number) =>
      new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(at, true);
    let at = 0;
    while (at < used && tagAt(row, at) < tagAt(content, 0)) {
      at += 10 + new DataView(row.buffer, row.byteOffset).getUint16(at + 8);
    }
    row.copyWithin(at + content.length, at, used);
    row.set(content, at);
  }
}

function item(tag: bigint, value: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(10 + value.length);
  new DataView(bytes.buffer).setBigUint64(0, tag, true);
  new DataView(bytes.buffer).setUint16(8, value.length);
  bytes.set(value, 10);
  return bytes;
}

function rowOf(tag: bigint, value: Uint8Array, length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  new DataView(bytes.buffer).setBigUint64(0, tag, true);
  new DataView(bytes.buffer).setUint32(8, value.length);
  bytes.set(value, 12);
  return bytes;
}

function overflowEntry(table: string, firstRow: number, tag: bigint, content: Uint8Array): Uint8Array {
  const name = new TextEncoder().encode(table);
  const fields = new DataView(new ArrayBuffer(18));
  fields.setBigUint64(0, BigInt(firstRow));
  fields.setBigUint64(8, tag, true);
  fields.setUint16(16, content.length);
  return Uint8Array.from([name.length, ...name, ...new Uint8Array(fields.buffer), ...content]);
}
