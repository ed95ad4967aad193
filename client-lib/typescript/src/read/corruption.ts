import { MorphogenError } from '../failure.js';

/** Where a client notes when it got answers that prove nothing. The `localStorage` of a page is one. */
export interface Notes {
  getItem(key: string): string | null;
  setItem(key: string, value: string): void;
}

export const CORRUPTION_KEY = 'morphogen-corrupted';
const MOST = 3;
const PERIOD_MILLIS = 24 * 60 * 60 * 1000;

/**
 * Silences a client that has received three corrupted answers within a day. A party that lies can make a proof fail
 * only for a key that it has guessed; the client's reaction may then confirm the guess. So there are no more than these
 * few reactions a day, unless the user decides otherwise. They are noted where they outlive a page, since people reload
 * a page when it shows an error.
 */
export class CorruptionLimit {
  constructor(private readonly notes: Notes) {}

  count(): void {
    this.notes.setItem(CORRUPTION_KEY, JSON.stringify([...this.times(), Date.now()].slice(-MOST)));
  }

  /** Fails with PARTY_MISBEHAVES if the client must not send anything. */
  check(): void {
    const times = this.times();
    if (times.length === MOST && times[0] + PERIOD_MILLIS > Date.now()) {
      throw new MorphogenError(
        'PARTY_MISBEHAVES',
        `${MOST} answers within a day were corrupted. One of the parties is lying or has faulty memory.` +
          ' Lookups are blocked until the first of these answers is a day old, or you resume them.' +
          ' Inform both operators, without saying what you read.',
      );
    }
  }

  /** Lets the client go on, because its user has decided so. */
  reset(): void {
    this.notes.setItem(CORRUPTION_KEY, '[]');
  }

  private times(): number[] {
    return JSON.parse(this.notes.getItem(CORRUPTION_KEY) ?? '[]');
  }
}

/** Returns the page's `localStorage`, if there is one. */
export function pageNotes(): Notes | undefined {
  try {
    return globalThis.localStorage ?? undefined;
  } catch {
    // Reading the field throws in pages that may not store anything.
    return undefined;
  }
}

/** Returns the page's own notes, or, where there are none, some that last as long as the client. */
export function usualNotes(): Notes {
  const notes = new Map<string, string>();
  return pageNotes() ?? { getItem: (key) => notes.get(key) ?? null, setItem: (key, value) => notes.set(key, value) };
}
