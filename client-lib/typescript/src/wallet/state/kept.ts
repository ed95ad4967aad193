import type { Notes } from '../../read/corruption.js';

/** A value that outlives a page, as far as the notes work. What is lost only costs time. */
export class Kept<T> {
  constructor(
    private readonly notes: Notes | undefined,
    private readonly key: string,
  ) {}

  /** Hands the value to a reader, which may throw at a damaged one. */
  load(read: (value: T) => void): void {
    try {
      read(JSON.parse(this.notes?.getItem(this.key) ?? '') as T);
    } catch {
      // There is none, or it is damaged.
    }
  }

  save(value: () => T): void {
    try {
      this.notes?.setItem(this.key, JSON.stringify(value()));
    } catch {
      // The storage is full.
    }
  }
}
