import type { Hex } from '../../hex.js';

/** The index for finding addresses in an RPC request hashes only this many trailing hex digits of an address. */
const KEY_DIGITS = 7;

/** An RPC request's parameters as text, indexed to test quickly whether they contain an address. Must not be logged. */
export class RequestText {
  private readonly text: string;
  private index: Index | undefined;
  private readonly answers = new Map<Hex, boolean>();

  constructor(parameters: readonly unknown[]) {
    this.text = JSON.stringify(parameters).toLowerCase();
  }

  get length(): number {
    return this.text.length;
  }

  /** Whether the request contains the address. Leading zeros are ignored, since compilers drop them in bytecode. */
  names(address: Hex): boolean {
    let isNamed = this.answers.get(address);
    if (isNamed === undefined) {
      isNamed = this.has(address.replace(/^0x0*/, ''));
      this.answers.set(address, isNamed);
    }
    return isNamed;
  }

  private has(digits: string): boolean {
    if (digits.length < KEY_DIGITS) {
      return this.text.includes(digits);
    }
    const { last, before } = (this.index ??= indexOf(this.text));
    let end = last[bucketOf(digits, digits.length, last.length)];
    while (end > 0 && !this.text.endsWith(digits, end)) {
      end = before[end];
    }
    return end > 0;
  }
}

/**
 * A chained hash table for substring search. Each position in the text is keyed by the KEY_DIGITS characters before it.
 * `last[bucket]` is a bucket's last position, and `before[position]` is the previous position in the same bucket.
 */
interface Index {
  readonly last: Int32Array;
  readonly before: Int32Array;
}

function indexOf(text: string): Index {
  const [last, before] = [new Int32Array((text.length >> 1) | 1), new Int32Array(text.length + 1)];
  for (let end = KEY_DIGITS; end <= text.length; end++) {
    const bucket = bucketOf(text, end, last.length);
    before[end] = last[bucket];
    last[bucket] = end;
  }
  return { last, before };
}

function bucketOf(text: string, end: number, buckets: number): number {
  let hash = 0;
  for (let at = end - KEY_DIGITS; at < end; at++) {
    hash = (Math.imul(hash, 131) + text.charCodeAt(at)) | 0;
  }
  return (hash >>> 1) % buckets;
}
