import { bytesToHex, hexToBytes } from '@ethereumjs/util';
import type { Hex } from '../../hex.js';

const HASH_BYTES = 32;

/** The hashes of a block's transactions, in one array. */
export class HashList {
  static readonly EMPTY: HashList = new HashList([]);
  private readonly joined: Uint8Array;

  constructor(hashes: readonly Hex[]) {
    this.joined = new Uint8Array(HASH_BYTES * hashes.length);
    hashes.forEach((hash, i) => this.joined.set(hexToBytes(hash), HASH_BYTES * i));
  }

  get length(): number {
    return this.bytes / HASH_BYTES;
  }

  get bytes(): number {
    return this.joined.length;
  }

  at(index: number): Hex {
    return bytesToHex(this.joined.subarray(HASH_BYTES * index, HASH_BYTES * (index + 1)));
  }

  /** Returns -1 if the list lacks the hash. */
  indexOf(hash: Hex): number {
    const { joined } = this;
    const wanted = hexToBytes(hash);
    for (let at = 0; at < joined.length; at += HASH_BYTES) {
      if (joined[at] === wanted[0] && wanted.every((byte, i) => joined[at + i] === byte)) {
        return at / HASH_BYTES;
      }
    }
    return -1;
  }
}
