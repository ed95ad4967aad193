import { MorphogenError } from '../failure.js';
import { EMPTY_ROOT } from './account.js';
import { keccak } from './keccak.js';
import { contentOf, type Item, readList, require } from './rlp.js';

/*
 * Checks Merkle proofs as if they came from a stranger. Knows nothing of pieces or of how a proof was put together, so
 * an error there cannot hide here. All bytes are in hex.
 */

const KEY_DIGITS = 64;

/**
 * What a node holds of a child: its hash, or the child itself if that takes under 32 bytes; nothing if there is no
 * child.
 */
type Child = string | Node | undefined;

type Node =
  | { readonly kind: 'leaf'; readonly path: string; readonly value: string }
  | { readonly kind: 'extension'; readonly path: string; readonly below: Child }
  | { readonly kind: 'fork'; readonly children: readonly Child[] };

/**
 * Returns the value that a trie has for a key; none if it has none. Fails with PROOF_INVALID for whatever is wrong with
 * the nodes, always with the same message.
 *
 * @param root the trie's root hash, from a source that can be trusted
 * @param nodes the nodes from the root on; those under 32 bytes stand within their parents
 */
export function verify(root: string, key: string, nodes: readonly string[]): string | undefined {
  try {
    const left = [...nodes];
    const value = root === EMPTY_ROOT ? undefined : follow(root, key, left);
    require(left.length === 0, 'nodes are left over');
    return value;
  } catch {
    throw invalidProof();
  }
}

/** Returns the failure of every invalid proof. It does not tell what is wrong, which may hang on what was asked. */
export function invalidProof(): MorphogenError {
  return new MorphogenError('PROOF_INVALID', 'A proof does not lead from the state root to the answer.');
}

function follow(root: string, key: string, nodes: string[]): string | undefined {
  let depth = 0;
  let node = listed(root, nodes, depth);
  while (true) {
    if (node.kind === 'leaf') {
      return key.slice(depth) === node.path ? node.value : undefined;
    }
    const isExtension = node.kind === 'extension';
    let next: Child;
    if (node.kind === 'extension') {
      next = key.startsWith(node.path, depth) ? node.below : undefined;
      depth += node.path.length;
    } else {
      next = node.children[parseInt(key[depth++], 16)];
    }
    if (next === undefined) {
      return undefined;
    }
    node = typeof next === 'string' ? listed(next, nodes, depth) : next;
    require(node.kind === 'fork' || !isExtension, 'no branch follows an extension');
  }
}

/** Takes the next node of the list, which must have this hash. */
function listed(hash: string, nodes: string[], depth: number): Node {
  const node = nodes.shift();
  require(node !== undefined && keccak(node) === hash, 'a node is missing, or has the wrong hash');
  require(depth === 0 || node!.length >= KEY_DIGITS, 'a small node is not inlined');
  return parse(node!, depth);
}

/** Reads a node, and the small ones within it. Accepts only what a trie of 32-byte keys can have. */
function parse(node: string, depth: number): Node {
  const items = readList(node);
  if (items.length === 2) {
    return parsePath(items, depth);
  }
  require(items.length === 17 && depth < KEY_DIGITS, 'a node has neither 2 items nor 17, or is too deep');
  const children = items.slice(0, 16).map((item) => childOf(item, depth + 1));
  require(children.filter((child) => child !== undefined).length > 1, 'a branch has fewer than two children');
  require(contentOf(items[16]) === '', 'a branch has a value');
  return { kind: 'fork', children };
}

function parsePath([first, last]: Item[], depth: number): Node {
  const flagged = /^(?:([02])0|([13]))(.*)$/.exec(contentOf(first));
  require(flagged !== null, 'a path has unknown flags');
  const [, even, odd, path] = flagged!;
  const end = depth + path.length;
  if ((even ?? odd) >= '2') {
    const value = contentOf(last);
    require(end === KEY_DIGITS && value !== '', 'a leaf has no value, or is not at the end of a key');
    return { kind: 'leaf', path, value };
  }
  const below = childOf(last, end);
  require(path !== '' && end < KEY_DIGITS && below !== undefined, 'an extension has no path, or nothing below');
  return { kind: 'extension', path, below };
}

function childOf(item: Item, depth: number): Child {
  if (item.isList) {
    require(item.encoded.length < KEY_DIGITS, 'a large node is inlined');
    return parse(item.encoded, depth);
  }
  require(item.content === '' || item.content.length === KEY_DIGITS, 'a child is neither a hash nor a node');
  return item.content || undefined;
}
