import { MorphogenError } from '../failure.js';
import { within } from '../wallet/clock.js';
import { CORRUPTION_KEY, type Notes, pageNotes, usualNotes } from './corruption.js';
import { indexedNotes } from './indexed-notes.js';

const TIMEOUT_MILLIS = 10_000;

/**
 * Asynchronous storage, such as `chrome.storage` or IndexedDB. It is read only at the start, so one client at a time may
 * use it.
 */
export interface AsyncNotes {
  getItem(key: string): PromiseLike<string | null | undefined>;
  /** Resolves when the value is stored. */
  setItem(key: string, value: string): PromiseLike<unknown>;
}

export type AnyNotes = Notes | AsyncNotes;

/** All clients of a worker share its notes, as those of a page share `localStorage`. */
let ofWorker: Promise<NoteCache | undefined> | undefined;

/** Returns synchronous notes as they are, and a cache for asynchronous ones. */
export async function openNotes(given?: AnyNotes): Promise<Notes> {
  const notes = given ?? pageNotes() ?? (await workerNotes()) ?? usualNotes();
  const opened = isAsync(notes) ? new NoteCache(notes) : notes;
  if (opened instanceof NoteCache) {
    await opened.load([CORRUPTION_KEY]);
  }
  return opened;
}

async function workerNotes(): Promise<NoteCache | undefined> {
  const cache = await (ofWorker ??= indexedNotes(TIMEOUT_MILLIS).then((notes) => notes && new NoteCache(notes)));
  ofWorker = cache && ofWorker;
  return cache;
}

function isAsync(notes: AnyNotes): notes is AsyncNotes {
  try {
    const value = notes.getItem(CORRUPTION_KEY);
    Promise.resolve(value).catch(() => {});
    return typeof (value as PromiseLike<unknown> | null)?.then === 'function';
  } catch {
    return false;
  }
}

/** The storage's own message is left out, since it may quote a value. */
function storageFailure(what: 'read' | 'written'): MorphogenError {
  return new MorphogenError('STORAGE_FAILED', `notes: cannot be ${what}. Check that the storage works and has room.`);
}

/** A copy of asynchronous notes in memory, so that the storage's speed never shows in the traffic. Holds private data. */
export class NoteCache implements Notes {
  /** Called when a write has failed. It is repeated with the next write. */
  onFailure = (_problem: MorphogenError): void => {};
  private readonly values = new Map<string, string | null>();
  private readonly unsaved = new Set<string>();
  /** A key has one write at a time, so that an older value cannot overtake a newer one. */
  private readonly writes = new Map<string, Promise<void>>();

  constructor(private readonly storage: AsyncNotes) {}

  /** Reads these keys, and keeps any newer value. Fails if one cannot be read: it would otherwise be overwritten. */
  async load(keys: readonly string[]): Promise<void> {
    const failure = storageFailure('read');
    const reads = keys.map(async (key) => {
      const stored = (await this.storage.getItem(key)) ?? null;
      this.values.set(key, this.values.get(key) ?? stored);
    });
    await within(TIMEOUT_MILLIS, Promise.all(reads), () => failure).catch(() => Promise.reject(failure));
  }

  getItem(key: string): string | null {
    const value = this.values.get(key);
    if (value === undefined) {
      throw storageFailure('read');
    }
    return value;
  }

  setItem(key: string, value: string): void {
    if (this.getItem(key) !== value) {
      this.values.set(key, value);
      this.unsaved.add(key);
    }
    this.flush();
  }

  /** Waits for a key's writes, and returns whether the storage has its value. */
  async save(key: string): Promise<boolean> {
    this.flush();
    const written = Promise.resolve(this.writes.get(key));
    await within(TIMEOUT_MILLIS, written, () => storageFailure('written')).catch(this.onFailure);
    return !this.unsaved.has(key);
  }

  private flush(): void {
    for (const key of this.unsaved) {
      if (!this.writes.has(key)) {
        this.writes.set(key, this.write(key));
      }
    }
  }

  private async write(key: string): Promise<void> {
    const store = async (value: string): Promise<unknown> => this.storage.setItem(key, value);
    try {
      for (let value: string | undefined; value !== this.getItem(key);) {
        value = this.getItem(key)!;
        await store(value);
      }
      this.unsaved.delete(key);
    } catch {
      this.onFailure(storageFailure('written'));
    }
    this.writes.delete(key);
  }
}
