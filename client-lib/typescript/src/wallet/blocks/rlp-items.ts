/**
 * Maximum number of items in an RLP list: more transactions than a gigagas block holds. Without this limit, a forged
 * block with millions of tiny items could exhaust memory before its trie root is checked.
 */
const MAX_ITEMS = 1 << 17;
const LONGEST_SHORT = 55;

/** An item of an RLP list, as zero-copy views of the input bytes. */
export interface RlpItem {
  readonly isList: boolean;
  readonly encoded: Uint8Array;
  readonly content: Uint8Array;
}

/**
 * Splits concatenated RLP items without decoding their contents, so that untrusted input cannot force the allocation of
 * a large tree. Throws if an item is truncated, or there are more than `maxItems`.
 */
export function rlpItems(bytes: Uint8Array, maxItems = MAX_ITEMS): RlpItem[] {
  const items: RlpItem[] = [];
  for (let at = 0; at < bytes.length; at += items[items.length - 1].encoded.length) {
    const first = bytes[at];
    const short = first < 0x80 ? 1 : first - (first < 0xc0 ? 0x80 : 0xc0);
    const start = first < 0x80 ? at : at + 1 + Math.max(0, short - LONGEST_SHORT);
    const length =
      short > LONGEST_SHORT ? bytes.subarray(at + 1, start).reduce((sum, byte) => sum * 256 + byte, 0) : short;
    if (start + length > bytes.length || items.length === maxItems) {
      throw new RangeError('a list is cut off, or too long');
    }
    items.push({
      isList: first >= 0xc0,
      encoded: bytes.subarray(at, start + length),
      content: bytes.subarray(start, start + length),
    });
  }
  return items;
}

/** Returns the length of a list's RLP, given that of its items. */
export function listBytes(contentBytes: number): number {
  return 1 + contentBytes + (contentBytes > LONGEST_SHORT ? Math.ceil(contentBytes.toString(16).length / 2) : 0);
}
