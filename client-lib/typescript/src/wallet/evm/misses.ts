// All callers of a wallet share its caches, and a caller's code can tell a cached leaf from a placeholder. Without a
// limit, one call could test thousands of accounts for those that the user has read. A refresh meets no miss.

export type LeafKind = 'account' | 'slot' | 'code';

/** The capacity of a large wave with code. */
export const WAVE: Readonly<Record<LeafKind, number>> = { account: 16, slot: 32, code: 8 };

/** The leaves that one request has looked for in a shared cache in vain: at most a wave's worth. Must not be logged. */
export class Misses {
  private readonly keys: Record<LeafKind, Set<string>> = { account: new Set(), slot: new Set(), code: new Set() };

  /**
   * Returns what `find` has cached, or nothing if the request has had its misses of this kind.
   *
   * @param isHit whether a cached value is more than a prediction
   */
  probe<T>(
    kind: LeafKind,
    key: string,
    find: () => T | undefined,
    isHit: (found: T) => boolean = () => true,
  ): T | undefined {
    const keys = this.keys[kind];
    if (keys.size >= WAVE[kind] && !keys.has(key)) {
      return undefined;
    }
    const found = find();
    if (found === undefined || !isHit(found)) {
      keys.add(key);
    }
    return found;
  }

  /** Stops counting a leaf that the request has been given since. */
  forget(kind: LeafKind, key: string): void {
    this.keys[kind].delete(key);
  }
}
