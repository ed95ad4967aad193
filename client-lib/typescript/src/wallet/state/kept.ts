import type { Notes } from '../../read/corruption.js';

/** After a write has failed, so many saves are skipped: a full storage mostly stays full. */
const SKIPPED_SAVES = 20;

/** A value in JSON that outlives a page, as far as the notes work. What is lost only costs time. Secret. */
export class Kept<T> {
  private hasChanged = false;
  private skipped = 0;

  /** Without notes, nothing is kept. */
  constructor(
    private readonly notes: Notes | undefined,
    private readonly key: string,
  ) {}

  /** Deletes what the notes have, and returns a value that is not kept. */
  static forgotten<T>(notes: Notes, key: string): Kept<T> {
    try {
      if (notes.getItem(key)) {
        notes.setItem(key, '');
      }
    } catch {
      // Notes that cannot be used have nothing.
    }
    return new Kept(undefined, key);
  }

  /** Hands the value, if there is one, to a reader, which may throw at a damaged one. */
  load(read: (value: T) => void): void {
    try {
      read(JSON.parse(this.notes?.getItem(this.key) ?? '') as T);
    } catch {
      // There is none, or it is damaged.
    }
    this.hasChanged = false;
  }

  markChanged(): void {
    this.hasChanged = true;
    this.skipped = 0;
  }

  /** Writes the value if it has changed since it was last written. */
  save(value: () => T): void {
    if (this.skipped > 0) {
      this.skipped--;
    } else if (this.hasChanged) {
      try {
        this.notes?.setItem(this.key, JSON.stringify(value()));
        this.hasChanged = false;
      } catch {
        this.skipped = SKIPPED_SAVES;
      }
    }
  }
}
