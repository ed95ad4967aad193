/** Deduplicates concurrent fetches (single-flight): callers with the same key share one result or failure. */
export class SharedFetches<V> {
  private readonly running = new Map<string, Promise<V>>();

  once(key: string, fetch: () => Promise<V>): Promise<V> {
    const shared = this.running.get(key) ?? fetch().finally(() => this.running.delete(key));
    this.running.set(key, shared);
    return shared;
  }
}
