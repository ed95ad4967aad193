/**
 * Ethereum's Recursive Length Prefix (yellow paper, appendix B). All bytes are hex digits, since keys, paths and hashes
 * of tries are compared nibble by nibble. The package @ethereumjs/rlp codes only whole trees, and would lengthen the check
 * of a proof, which must fit into the pause between rounds.
 */
export interface Item {
  readonly isList: boolean;
  readonly content: string;
  /** The item as it is encoded, with its head. */
  readonly encoded: string;
}

const LONGEST_SHORT = 55;

/** Returns the string with this content. */
export function string(content: string): string {
  return content.length === 2 && content < '80' ? content : head(0x80, content.length / 2) + content;
}

/** Returns the list of these encoded items. */
export function list(...items: string[]): string {
  const content = items.join('');
  return head(0xc0, content.length / 2) + content;
}

function head(kind: number, bytes: number): string {
  if (bytes <= LONGEST_SHORT) {
    return hex(kind + bytes);
  }
  const length = hex(bytes);
  return hex(kind + LONGEST_SHORT + length.length / 2) + length;
}

function hex(number: number): string {
  const digits = number.toString(16);
  return digits.length % 2 === 0 ? digits : '0' + digits;
}

/** Where an item's content lies, in bytes. */
export interface Span {
  readonly isList: boolean;
  readonly start: number;
  readonly end: number;
}

/**
 * Reads the head of the item that begins at byte `at` of `size` bytes, and nothing within a list. Throws unless the item
 * is there, whole and in the one canonical form.
 */
export function spanOf(byteAt: (index: number) => number, at: number, size: number): Span {
  require(at < size, 'an item is missing');
  const first = byteAt(at);
  const isList = first >= 0xc0;
  let start = first < 0x80 ? at : at + 1;
  let bytes = first < 0x80 ? 1 : first - (isList ? 0xc0 : 0x80);
  if (bytes > LONGEST_SHORT) {
    const lengthEnd = start + bytes - LONGEST_SHORT;
    for (bytes = 0; start < lengthEnd; start++) {
      bytes = 256 * bytes + byteAt(start);
    }
    require(bytes > LONGEST_SHORT && byteAt(at + 1) !== 0, 'a length is not canonical');
  }
  require(start + bytes <= size, 'an item is cut off');
  require(first !== 0x81 || byteAt(start) >= 0x80, 'a single byte has a needless prefix');
  return { isList, start, end: start + bytes };
}

/** Reads the item that begins at a digit. Throws as `spanOf` does. */
export function read(from: string, at = 0): Item {
  const byteAt = (index: number) => parseInt(from.slice(2 * index, 2 * index + 2), 16);
  const { isList, start, end } = spanOf(byteAt, at / 2, from.length / 2);
  return { isList, content: from.slice(2 * start, 2 * end), encoded: from.slice(at, 2 * end) };
}

/** Returns the length of a list's RLP, given that of its items. */
export function listBytes(contentBytes: number): number {
  return head(0xc0, contentBytes).length / 2 + contentBytes;
}

/** Reads items that stand one behind the other. */
export function readAll(from: string): Item[] {
  const items: Item[] = [];
  for (let at = 0; at < from.length; at += items[items.length - 1].encoded.length) {
    items.push(read(from, at));
  }
  return items;
}

/** Reads the items of a list that has nothing behind it. */
export function readList(from: string): Item[] {
  const item = read(from);
  require(item.isList && item.encoded.length === from.length, 'expected a list');
  return readAll(item.content);
}

/** Returns the content of an item, which must be a string. */
export function contentOf(item: Item): string {
  require(!item.isList, 'expected a string, not a list');
  return item.content;
}

/**
 * Throws unless the condition holds. Callers turn whatever is thrown into a failure that does not tell what is wrong.
 */
export function require(condition: boolean, otherwise: string): void {
  if (!condition) {
    throw new RangeError(otherwise);
  }
}
