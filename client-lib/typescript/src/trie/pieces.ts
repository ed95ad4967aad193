import { bytesToHex } from '@noble/hashes/utils.js';
import { keccak } from './keccak.js';
import { unpacked } from './account.js';
import { extension, fork, HASH_DIGITS, type Leaf, type Reference, reference, topNode } from './nodes.js';
import { read } from './rlp.js';

/** The contents that rows hold under the key of a piece: usually one or none, but others can have the same tag. */
export type Items = (key: string) => readonly Uint8Array[];

/** Many leaves: the first node below a prefix that has several children (docs/protocol/tries.md, section 9). */
export interface Branch {
  /** The nibbles that all leaves share beyond the prefix. */
  readonly skipped: string;
  readonly children: readonly Reference[];
}

/** A branch that was found, with what it stands for in the trie. */
export interface FoundBranch extends Branch {
  readonly nodes: readonly string[];
  readonly top: Reference;
}

/** Few leaves, and the top node of their part of the trie. */
export interface Group {
  readonly leaves: readonly Leaf[];
  readonly top: string;
}

const BRANCH_BYTES = 532;
const MOST_SKIPPED = 18;
const MOST_STORED_BYTES = 110;

/**
 * What was read from the bytes of branches. Each is needed twice, to find a group and for the proof, and hashing it is a
 * good part of a question's work.
 */
const readBefore = new WeakMap<Uint8Array, FoundBranch | undefined>();

/**
 * Returns the key under which a piece stands, in hex. Branches and groups stand in different tables.
 *
 * @param trie the contract's leaf key; empty for the world trie
 */
export function pieceKey(trie: string, prefix: string): string {
  const length = prefix.length.toString(16).padStart(2, '0');
  return trie + length + prefix + (prefix.length % 2 ? '0' : '');
}

/**
 * Returns the branch with this prefix, if there is one.
 *
 * @param expected what the parent holds of the piece, or the trie's root; empty if that is not known yet
 */
export function findBranch(items: Items, trie: string, prefix: string, expected: Reference): FoundBranch | undefined {
  return items(pieceKey(trie, prefix))
    .map(readOnce)
    .filter((branch) => branch !== undefined)
    .find(({ skipped, top }) => prefix.length + skipped.length < HASH_DIGITS && isExpected(top, prefix, expected));
}

/** Returns the group with this prefix, if there is one. */
export function findGroup(items: Items, trie: string, prefix: string, expected: Reference): Group | undefined {
  return items(pieceKey(trie, prefix))
    .map((item) => readGroup(prefix, bytesToHex(item)))
    .filter((leaves) => leaves !== undefined)
    .map((leaves) => ({ leaves, top: topNode(leaves, prefix.length) }))
    .find(({ top }) => isExpected(reference(top), prefix, expected));
}

/** Returns the nodes that a branch stands for: the extension if it has one, and the node with the children. */
export function branchNodes({ skipped, children }: Branch): string[] {
  const node = fork(children);
  return skipped === '' ? [node] : [extension(skipped, reference(node)), node];
}

/** The top piece has no parent: its trie is known by the hash of its top node, however small that is. */
function isExpected(found: Reference, prefix: string, expected: Reference): boolean {
  const isRoot = () => prefix === '' && found.length < HASH_DIGITS && keccak(found) === expected;
  return expected === '' || found === expected || isRoot();
}

function readOnce(item: Uint8Array): FoundBranch | undefined {
  if (!readBefore.has(item)) {
    const branch = readBranch(item);
    const nodes = branch === undefined ? [] : branchNodes(branch);
    readBefore.set(item, branch && { ...branch, nodes, top: reference(nodes[0]) });
  }
  return readBefore.get(item);
}

function readBranch(item: Uint8Array): Branch | undefined {
  if (item.length !== BRANCH_BYTES) {
    return undefined;
  }
  const hex = bytesToHex(item);
  const skipped = hex.slice(22, 22 + item[10]);
  const children = Array.from({ length: 16 }, (_, i) => {
    const field = hex.slice(40 + HASH_DIGITS * i, 40 + HASH_DIGITS * (i + 1));
    const isNode = ((item[8] << 8) | item[9]) & (1 << i);
    if (isNode) {
      const listBytes = 1 + item[20 + 32 * i] - 0xc0;
      return field.slice(0, 2 * Math.min(Math.max(listBytes, 1), 31));
    }
    return /^0*$/.test(field) ? '' : field;
  });
  const isCanonical =
    item[10] <= MOST_SKIPPED &&
    hex.slice(22, 40) === skipped.padEnd(MOST_SKIPPED, '0') &&
    children.every((child, i) => hex.startsWith(child.padEnd(HASH_DIGITS, '0'), 40 + HASH_DIGITS * i));
  return isCanonical ? { skipped, children } : undefined;
}

function readGroup(prefix: string, group: string): Leaf[] | undefined {
  const known = prefix.slice(0, 2 * Math.floor(prefix.length / 2));
  const leaves: Leaf[] = [];
  try {
    for (let at = 0; at < group.length;) {
      const valueAt = at + HASH_DIGITS - known.length;
      const key = known + group.slice(at, valueAt);
      const { isList, encoded: stored } = read(group, valueAt);
      const isAscending = leaves.length === 0 || leaves[leaves.length - 1].key < key;
      if (!key.startsWith(prefix) || !isAscending || stored.length > 2 * MOST_STORED_BYTES) {
        return undefined;
      }
      leaves.push({ key, value: isList ? unpacked(stored) : stored });
      at = valueAt + stored.length;
    }
  } catch {
    return undefined;
  }
  return leaves.length === 0 ? undefined : leaves;
}
