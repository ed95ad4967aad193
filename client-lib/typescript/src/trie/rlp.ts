/**
 * Ethereum's Recursive Length Prefix (yellow paper, appendix B). All bytes are hex digits, since keys, paths and hashes
 * of tries are compared nibble by nibble.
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
  return content.length === 2 && content < '80' ? content : head(0x80, content) + content;
}

/** Returns the list of these encoded items. */
export function list(...items: string[]): string {
  const content = items.join('');
  return head(0xc0, content) + content;
}

function head(kind: number, content: string): string {
  const bytes = content.length / 2;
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

/** Reads the item that begins at a digit. Throws unless it is there, whole and in the one canonical form. */
export function read(from: string, at = 0): Item {
  const first = parseInt(from.slice(at, at + 2), 16);
  require(first >= 0, 'an item is missing');
  const isList = first >= 0xc0;
  let start = at + (first < 0x80 ? 0 : 2);
  let bytes = first < 0x80 ? 1 : first - (isList ? 0xc0 : 0x80);
  if (bytes > LONGEST_SHORT) {
    const length = from.slice(start, (start += 2 * (bytes - LONGEST_SHORT)));
    bytes = parseInt(length, 16);
    require(bytes > LONGEST_SHORT && length === hex(bytes), 'a length is not canonical');
  }
  const end = start + 2 * bytes;
  require(end <= from.length, 'an item is cut off');
  const content = from.slice(start, end);
  require(first !== 0x81 || content >= '80', 'a single byte has a needless prefix');
  return { isList, content, encoded: from.slice(at, end) };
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
