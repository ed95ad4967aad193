import type { Notes } from '../../read/corruption.js';

/** Number of saves to skip after a failed write, since browser storage that is full usually stays full. */
const SKIPPED_SAVES = 20;

/**
 * A JSON value persisted across page loads, in storage such as localStorage. Storage errors are tolerated, since the
 * wallet also works without the value. Holds private data.
 */
export class PersistedJson<T> {
  private hasChanged = false;
  private skipped = 0;

  /** @param notes the key-value storage to use; undefined to disable persistence */
  constructor(
    private readonly notes: Notes | undefined,
    private readonly key: string,
  ) {}

  /** Erases the value stored under `key`, and returns an instance that persists nothing. */
  static erase<T>(notes: Notes, key: string): PersistedJson<T> {
    try {
      if (notes.getItem(key)) {
        notes.setItem(key, '');
      }
    } catch {
      // The storage is unavailable, so there is nothing to erase.
    }
    return new PersistedJson(undefined, key);
  }

  /** Passes the stored value, if any, to `read`, which may throw if the value is corrupt. */
  load(read: (value: T) => void): void {
    try {
      read(JSON.parse(this.notes?.getItem(this.key) ?? '') as T);
    } catch {
      // The stored value is missing or corrupt: start without it.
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
