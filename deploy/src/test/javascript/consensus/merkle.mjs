import { createHash } from 'node:crypto';

export const ZERO = Buffer.alloc(32);

/** @param {...(Uint8Array | string)} parts */
export const sha256 = (...parts) => parts.reduce((hash, part) => hash.update(part), createHash('sha256')).digest();
/** @param {Uint8Array} bytes */
export const toHex = (bytes) => `0x${Buffer.from(bytes).toString('hex')}`;
/** @param {string} hex */
export const toBytes = (hex) => Buffer.from(hex.slice(2), 'hex');

/**
 * Returns a Merkle tree of which only some nodes matter. Each subtree without one has a made-up root.
 *
 * @param {Map<bigint, Uint8Array>} leaves by generalized index
 * @param {string} seed
 */
export function sparseTree(leaves, seed) {
  const inner = new Set([...leaves.keys()].flatMap((index) => pathOf(index).map((step) => step >> 1n)));
  /** @type {(index: bigint) => Uint8Array} */
  const node = (index) =>
    leaves.get(index) ??
    (inner.has(index) ? sha256(node(2n * index), node(2n * index + 1n)) : sha256(`${seed} ${index}`));
  return { root: node(1n), branch: (/** @type {bigint} */ index) => pathOf(index).map((step) => node(step ^ 1n)) };
}

/**
 * Returns the indices from a node up to a child of the root.
 *
 * @param {bigint} index
 * @returns {bigint[]}
 */
const pathOf = (index) => (index === 1n ? [] : [index, ...pathOf(index >> 1n)]);
