/** A map that forgets its oldest entries. Reading changes nothing, so what it holds does not tell what was of interest. */
export class Recent<K, V> {
  private readonly entries = new Map<K, V>();
  private weight = 0;

  /** @param most the greatest sum of the entries' weights; the newest entry always stays */
  constructor(
    private readonly most: number,
    private readonly weigh: (value: V) => number = () => 1,
  ) {}

  get size(): number {
    return this.entries.size;
  }

  /** Oldest first. */
  [Symbol.iterator](): IterableIterator<[K, V]> {
    return this.entries.entries();
  }

  get(key: K): V | undefined {
    return this.entries.get(key);
  }

  set(key: K, value: V): void {
    this.delete(key);
    this.entries.set(key, value);
    this.weight += this.weigh(value);
    for (const oldest of this.entries.keys()) {
      if (this.weight <= this.most || oldest === key) {
        return;
      }
      this.delete(oldest);
    }
  }

  delete(key: K): void {
    if (this.entries.has(key)) {
      this.weight -= this.weigh(this.entries.get(key)!);
      this.entries.delete(key);
    }
  }
}
