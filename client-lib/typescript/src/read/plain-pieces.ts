import type { Attempt, Sources } from './plain-sources.js';
import type { PlainTables } from './plain-tables.js';
import { orNothing, type Pieces } from './question.js';
import type { LeafKey } from './rounds.js';
import { HASH_DIGITS } from '../trie/nodes.js';
import { type Items, pieceKey } from '../trie/pieces.js';
import { groupOf } from '../trie/prover.js';
import type { TrieTables } from '../view/manifest.js';
import { mapYielding } from '../yielding.js';

export interface PlainLeaf extends LeafKey {
  /** Verifies the leaf from the pieces and keeps the result; throws if they prove nothing. */
  readonly prove: () => object;
}

type Fetched = Map<string, readonly Uint8Array[]>;

/** The pieces that one plain reader has fetched of the state trie, or of all storage tries. */
export class PlainPieces implements Pieces {
  private readonly branchItems: Fetched = new Map();
  private readonly groupItems: Fetched = new Map();

  constructor(
    private readonly names: TrieTables,
    private readonly tables: PlainTables,
  ) {}

  readonly branches: Items = (key) => {
    // A contract's key of 32 bytes precedes the prefix's length, and prefixes are short.
    const at = key.length > HASH_DIGITS ? HASH_DIGITS : 0;
    const hasNoRow = parseInt(key.slice(at, at + 2), 16) >= this.names.levels;
    return hasNoRow ? this.tables.withoutRow(this.names.branches, key) : (this.branchItems.get(key) ?? []);
  };

  readonly groups: Items = (key) => this.groupItems.get(key) ?? [];

  /** Fetches the pieces that are missing, in two round trips if nobody fails, and proves all these leaves. */
  async prove(leaves: readonly PlainLeaf[], sources: Sources): Promise<void> {
    let open = leaves;
    await sources.untilComplete(async (attempt) => {
      const { names } = this;
      const lacking = (await mapYielding(open, (leaf) => (this.lackingGroup(leaf).length > 0 ? [leaf] : []))).flat();
      const branches = await mapYielding(lacking, (leaf) => keysOnPath(leaf, names.levels));
      await this.fetch(attempt, names.branches, branches.flat(), this.branchItems);
      const groups = await mapYielding(lacking, (leaf) => this.lackingGroup(leaf));
      await this.fetch(attempt, names.groups, groups.flat(), this.groupItems);
      open = (await mapYielding(open, (leaf) => (this.isProven(leaf, attempt) ? [] : [leaf]))).flat();
      await mapYielding(open, (leaf) => this.forget(leaf));
    });
  }

  private group({ trie, root, key }: LeafKey): string | undefined {
    return groupOf(trie, root, key, this.branches);
  }

  private lackingGroup(leaf: LeafKey): string[] {
    const key = this.group(leaf);
    return key === undefined || this.groupItems.has(key) ? [] : [key];
  }

  private async fetch(attempt: Attempt, table: string, keys: readonly string[], into: Fetched): Promise<void> {
    const wanted = [...new Set(keys)].filter((key) => !into.has(key));
    if (wanted.length > 0) {
      (await this.tables.fetch(attempt, table, wanted)).forEach((items, key) => into.set(key, items));
    }
  }

  private isProven(leaf: PlainLeaf, attempt: Attempt): boolean {
    const isProven = orNothing(leaf.prove) !== undefined;
    if (!isProven) {
      attempt.refuse(this.group(leaf) ?? pieceKey(leaf.trie, ''), 'a proof that leads from the state root to a leaf');
    }
    return isProven;
  }

  /**
   * Forgets the leaf's whole path, also branches with the right hash: a liar can present a group's top node as a branch,
   * below which the other party has no pieces.
   */
  private forget(leaf: LeafKey): void {
    for (const key of keysOnPath(leaf, HASH_DIGITS)) {
      this.branchItems.delete(key);
      this.groupItems.delete(key);
    }
  }
}

function keysOnPath({ trie, key }: LeafKey, levels: number): string[] {
  return Array.from({ length: levels }, (_, length) => pieceKey(trie, key.slice(0, length)));
}
