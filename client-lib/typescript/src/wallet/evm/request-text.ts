import type { Hex } from '../../hex.js';

/** So many digits at the end of an address make its key. */
const KEY_DIGITS = 7;

/** Tells whether an address stands anywhere in a request, without a search of all of it for each address. Secret. */
export class RequestText {
  private readonly text: string;
  private index: Index | undefined;
  private readonly answers = new Map<Hex, boolean>();

  constructor(parameters: readonly unknown[]) {
    this.text = JSON.stringify(parameters).toLowerCase();
  }

  /** Leading zeros need not be there, since compilers drop them. */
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

/** A hash table of all places in a text, by the key that ends there: the last of each bucket, and the one before each. */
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
