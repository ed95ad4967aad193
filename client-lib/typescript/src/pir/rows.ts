import { sha256 } from '@noble/hashes/sha2.js';

const SEAL = 8;
const TAG = 8;

/** How a table's rows are written: one value a row (`bytes-N`), or several items (`bins-N`). */
export interface Schema {
  readonly isBins: boolean;
  readonly rowBytes: number;
}

/** Returns whether a row ends with the seal of its place and content (docs/protocol/formats.md, section 3). */
export function isSealed(way: number, number: number, row: Uint8Array): boolean {
  const place = new Uint8Array(12);
  const view = new DataView(place.buffer);
  view.setUint32(0, way);
  view.setBigUint64(4, BigInt(number));
  const hash = sha256.create().update(place).update(row.subarray(0, -SEAL)).digest();
  const seal = row.subarray(-SEAL);
  let difference = 0;
  for (let i = 0; i < SEAL; i++) {
    difference |= hash[i] ^ seal[i];
  }
  return difference === 0;
}

/** Returns the contents with this tag in a row; none if the row is garbled, which has a wrong seal too. */
export function contentsIn(schema: Schema, row: Uint8Array, tag: bigint): Uint8Array[] {
  const body = row.subarray(0, -SEAL);
  if (schema.isBins) {
    return itemsOf(body)
      .filter((item) => item.tag === tag)
      .map((item) => item.content);
  }
  return tagAt(body, 0) === tag ? valueIn(body.subarray(TAG)) : [];
}

/** Returns the value that stands behind the tag of a `bytes-N` row: its length, itself, and zeros. */
export function valueIn(bytes: Uint8Array): Uint8Array[] {
  const end = 4 + viewOf(bytes).getUint32(0);
  return end <= bytes.length && isZero(bytes.subarray(end)) ? [bytes.slice(4, end)] : [];
}

interface Item {
  readonly tag: bigint;
  readonly content: Uint8Array;
}

/** Returns the items of a `bins-N` row without its seal; none if no honest party could have written it. */
function itemsOf(body: Uint8Array): Item[] {
  const items: Item[] = [];
  let at = 0;
  while (at + TAG + 2 <= body.length && tagAt(body, at) !== 0n) {
    const from = at + TAG + 2;
    const end = from + viewOf(body).getUint16(at + TAG);
    const item = { tag: tagAt(body, at), content: body.slice(from, end) };
    if (end > body.length || (items.length > 0 && !isInOrder(items[items.length - 1], item))) {
      return [];
    }
    items.push(item);
    at = end;
  }
  return isZero(body.subarray(at)) ? items : [];
}

function isInOrder(one: Item, next: Item): boolean {
  return one.tag === next.tag ? compare(one.content, next.content) <= 0 : one.tag < next.tag;
}

/** Compares unsigned bytes; a beginning comes first. */
function compare(one: Uint8Array, other: Uint8Array): number {
  const length = Math.min(one.length, other.length);
  for (let i = 0; i < length; i++) {
    if (one[i] !== other[i]) {
      return one[i] - other[i];
    }
  }
  return one.length - other.length;
}

function tagAt(bytes: Uint8Array, at: number): bigint {
  return viewOf(bytes).getBigUint64(at, true);
}

function isZero(bytes: Uint8Array): boolean {
  return bytes.every((byte) => byte === 0);
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}
