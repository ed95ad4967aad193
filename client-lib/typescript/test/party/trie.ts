import { unpacked } from '../../src/trie/account.js';
import { type Reference, reference, topNode } from '../../src/trie/nodes.js';
import { branchNodes, pieceKey } from '../../src/trie/pieces.js';

/** A leaf's whole key, and the value that groups have for it. */
export interface StoredLeaf {
  readonly key: string;
  readonly stored: string;
}

/** The pieces of tries, by their keys; all in hex. */
export interface Pieces {
  readonly branches: Map<string, string>;
  readonly groups: Map<string, string>;
}

/**
 * Cuts a trie into pieces (docs/protocol/tries.md, section 9), and returns what a parent holds of the top one.
 *
 * @param leaves at least one, in ascending order, all beginning with the prefix
 */
export function cut(into: Pieces, trie: string, limit: number, leaves: StoredLeaf[], prefix = ''): Reference {
  const key = pieceKey(trie, prefix);
  const weight = leaves.reduce((sum, leaf) => sum + 32 + leaf.stored.length / 2, 0);
  if (weight <= limit) {
    const known = 2 * Math.floor(prefix.length / 2);
    into.groups.set(key, leaves.map((leaf) => leaf.key.slice(known) + leaf.stored).join(''));
    const values = leaves.map(({ key, stored }) => ({ key, value: stored >= 'c0' ? unpacked(stored) : stored }));
    return reference(topNode(values, prefix.length));
  }
  let path = prefix;
  while (leaves.every((leaf) => leaf.key.startsWith(path + leaves[0].key[path.length]))) {
    path += leaves[0].key[path.length];
  }
  const children = [...'0123456789abcdef'].map((nibble) => {
    const below = leaves.filter((leaf) => leaf.key[path.length] === nibble);
    return below.length === 0 ? '' : cut(into, trie, limit, below, path + nibble);
  });
  const skipped = path.slice(prefix.length);
  const nodes = children.reduce((bits, child, i) => bits | (child !== '' && child.length < 64 ? 1 << i : 0), 0);
  into.branches.set(
    key,
    weight.toString(16).padStart(16, '0') +
      nodes.toString(16).padStart(4, '0') +
      skipped.length.toString(16).padStart(2, '0') +
      skipped.padEnd(18, '0') +
      children.map((child) => child.padEnd(64, '0')).join(''),
  );
  return reference(branchNodes({ skipped, children })[0]);
}
