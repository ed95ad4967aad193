// The part of SSZ's Merkleization that light-client messages need.
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, concatBytes, hexToBytes } from '@noble/hashes/utils.js';
import type { Hex } from '../hex.js';

const CHUNK_BYTES = 32;
const ZERO_CHUNK = new Uint8Array(CHUNK_BYTES);

export function hashPair(left: Uint8Array, right: Uint8Array): Uint8Array {
  return sha256(concatBytes(left, right));
}

/** Returns the root of a container or vector whose members have these roots. */
export function merkleize(roots: readonly Uint8Array[]): Uint8Array {
  let [level, padding]: [readonly Uint8Array[], Uint8Array] = [roots, ZERO_CHUNK];
  while (level.length > 1) {
    const parents = [];
    for (let i = 0; i < level.length; i += 2) {
      parents.push(hashPair(level[i], level[i + 1] ?? padding));
    }
    level = parents;
    padding = level.length > 1 ? hashPair(padding, padding) : padding;
  }
  return level[0] ?? ZERO_CHUNK;
}

export function rootOfBytes(bytes: Uint8Array): Uint8Array {
  const chunks = Array.from({ length: Math.ceil(bytes.length / CHUNK_BYTES) }, (_, i) => {
    const chunk = new Uint8Array(CHUNK_BYTES);
    chunk.set(bytes.subarray(i * CHUNK_BYTES, (i + 1) * CHUNK_BYTES));
    return chunk;
  });
  return merkleize(chunks);
}

/** @param value an unsigned number of up to 256 bits */
export function rootOfNumber(value: bigint): Uint8Array {
  return hexToBytes(value.toString(16).padStart(2 * CHUNK_BYTES, '0')).reverse();
}

/**
 * Returns whether a branch proves a leaf at a generalized index. A message of a later fork pads the branch of an older
 * header with leading zeros (`is_valid_normalized_merkle_branch` in the consensus specification).
 */
export function proves(branch: readonly Uint8Array[], leaf: Uint8Array, index: number, root: Uint8Array): boolean {
  const padding = branch.length - (31 - Math.clz32(index));
  if (padding < 0 || !branch.slice(0, padding).every(isZero)) {
    return false;
  }
  const top = branch
    .slice(padding)
    .reduce((node, sibling, level) => ((index >> level) & 1 ? hashPair(sibling, node) : hashPair(node, sibling)), leaf);
  return areEqual(top, root);
}

export function isZero(bytes: Uint8Array): boolean {
  return bytes.every((byte) => byte === 0);
}

export function areEqual(one: Uint8Array, other: Uint8Array): boolean {
  return one.length === other.length && one.every((byte, i) => byte === other[i]);
}

export function toHex(bytes: Uint8Array): Hex {
  return `0x${bytesToHex(bytes)}`;
}

export function fromHex(hex: string): Uint8Array {
  return hexToBytes(hex.slice(2));
}
