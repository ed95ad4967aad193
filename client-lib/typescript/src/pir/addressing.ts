import { type Seed, sipHash } from './siphash.js';

/** The hash seeds of a table: one for each way, and one for tags. */
export interface TableSeeds {
  readonly ways: readonly Seed[];
  readonly tag: Seed;
}

/** What a client knows of the rows that may have a key: their number in each way, and the key's tag. Secret. */
export interface Target {
  readonly tag: bigint;
  readonly rows: readonly number[];
}

/** Returns where a key can be (docs/protocol/formats.md, section 2). */
export function targetOf(seeds: TableSeeds, rowsPerWay: number, key: Uint8Array): Target {
  const ways = BigInt(rowsPerWay);
  const part = (hash: bigint) => (hash * ways) >> 64n;
  const tag = sipHash(seeds.tag, key) || 1n;
  const tagBytes = new Uint8Array(8);
  new DataView(tagBytes.buffer).setBigUint64(0, tag, true);
  const first = part(sipHash(seeds.ways[0], key));
  const rows = seeds.ways.map((seed, way) => {
    const offset = way === 0 ? 0n : part(sipHash(seed, tagBytes));
    return Number((first + offset) % ways);
  });
  return { tag, rows };
}
