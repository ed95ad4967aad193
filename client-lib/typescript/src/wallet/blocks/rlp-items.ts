import { require, spanOf } from '../../trie/rlp.js';

/**
 * Maximum number of items in an RLP list: more transactions than a gigagas block holds. Without this limit, a forged
 * block with millions of tiny items could exhaust memory before its trie root is checked.
 */
const MAX_ITEMS = 1 << 17;

/** An item of an RLP list, as zero-copy views of the input bytes. */
export interface RlpItem {
  readonly isList: boolean;
  readonly encoded: Uint8Array;
  readonly content: Uint8Array;
}

/**
 * Splits concatenated RLP items without decoding their contents, so that untrusted input cannot force the allocation of
 * a large tree. Throws if an item is truncated or not canonical, or there are more than `maxItems`.
 */
export function rlpItems(bytes: Uint8Array, maxItems = MAX_ITEMS): RlpItem[] {
  const items: RlpItem[] = [];
  const byteAt = (index: number): number => bytes[index];
  for (let at = 0; at < bytes.length;) {
    require(items.length < maxItems, 'a list is too long');
    const { isList, start, end } = spanOf(byteAt, at, bytes.length);
    items.push({ isList, encoded: bytes.subarray(at, end), content: bytes.subarray(start, end) });
    at = end;
  }
  return items;
}
