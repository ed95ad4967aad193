import { RLP } from '@ethereumjs/rlp';
import { bytesToHex, hexToBytes } from '@ethereumjs/util';
import { keccak_256 } from '@noble/hashes/sha3.js';

import type { Hex } from '../../hex.js';

const HASH_BYTES = 32;
const NIBBLES = '0123456789abcdef'.split('');

interface Entry {
  /** The trie key in hex nibbles. No key is a prefix of another, since each is one RLP item. */
  readonly key: string;
  readonly value: Uint8Array;
}

type Node = Uint8Array | Node[];

/**
 * Computes the Merkle Patricia trie root of a block's transactions, receipts or withdrawals. The trie is hashed once,
 * bottom-up: inserting values one by one would block a web page for 200 ms per mainnet block.
 */
export const ListTrie = {
  root(values: readonly Uint8Array[]): Hex {
    const entries = values.map((value, i) => ({ key: bytesToHex(RLP.encode(i)).slice(2), value }));
    return bytesToHex(keccak_256(RLP.encode(nodeOf(entries, 0))));
  },
};

/** Builds the trie node for entries whose keys share their first `depth` nibbles. */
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

/** Returns how a parent refers to a trie node: inline if its RLP is under 32 bytes, else by hash. */
function reference(node: Node): Node {
  const rlp = RLP.encode(node);
  return rlp.length < HASH_BYTES ? node : keccak_256(rlp);
}

/** The hex-prefix encoding (yellow paper, appendix C). */
function path(digits: string, isLeaf: boolean): Uint8Array {
  const flags = (isLeaf ? 2 : 0) + (digits.length % 2);
  return hexToBytes(`0x${flags}${digits.length % 2 === 0 ? '0' : ''}${digits}`);
}
