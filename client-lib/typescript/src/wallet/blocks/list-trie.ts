import { RLP } from '@ethereumjs/rlp';
import { bytesToHex, hexToBytes } from '@ethereumjs/util';
import { keccak_256 } from '@noble/hashes/sha3.js';

import type { Hex } from '../../hex.js';

const HASH_BYTES = 32;
const NIBBLES = '0123456789abcdef'.split('');

interface Entry {
  /** In hex digits. No key is the beginning of another, since each is one RLP item. */
  readonly key: string;
  readonly value: Uint8Array;
}

type Node = Uint8Array | Node[];

/**
 * The trie by which a header commits to a list: each value stands under the RLP of its index. It is hashed once, from the
 * leaves up. Inserting one by one would hold a page up for a fifth of a second with every block of mainnet.
 */
export const ListTrie = {
  root(values: readonly Uint8Array[]): Hex {
    const entries = values.map((value, i) => ({ key: bytesToHex(RLP.encode(i)).slice(2), value }));
    return bytesToHex(keccak_256(RLP.encode(nodeOf(entries, 0))));
  },
};

/** Returns the node of the entries whose keys agree in their first digits. */
function nodeOf(entries: readonly Entry[], depth: number): Node {
  if (entries.length <= 1) {
    return entries.length === 0 ? new Uint8Array(0) : [path(entries[0].key.slice(depth), true), entries[0].value];
  }
  let end = depth;
  while (entries.every(({ key }) => key[end] === entries[0].key[end])) {
    end++;
  }
  const below = (nibble: string): Entry[] => entries.filter(({ key }) => key[end] === nibble);
  const branch = [...NIBBLES.map((nibble) => reference(nodeOf(below(nibble), end + 1))), new Uint8Array(0)];
  return end === depth ? branch : [path(entries[0].key.slice(depth, end), false), reference(branch)];
}

/** A node that is shorter than a hash stands in its parent. */
function reference(node: Node): Node {
  const rlp = RLP.encode(node);
  return rlp.length < HASH_BYTES ? node : keccak_256(rlp);
}

/** The hex-prefix encoding (yellow paper, appendix C). */
function path(digits: string, isLeaf: boolean): Uint8Array {
  const flags = (isLeaf ? 2 : 0) + (digits.length % 2);
  return hexToBytes(`0x${flags}${digits.length % 2 === 0 ? '0' : ''}${digits}`);
}
