/** How long a wrong guess closes a store, unless a wave is answered sooner. */
export const CLOSED_MILLIS = 1000;

/**
 * Guards a store that all callers share. The user's refreshes only hit, and a caller that guesses what the user has read
 * nearly only misses. So a miss closes the store for everybody, and a closed store counts as empty.
 */
export class Gate {
  private closedUntil = -Infinity;

  /** @param isAlwaysOpen true if the wallet has a single caller */
  constructor(
    private readonly now: () => number,
    readonly isAlwaysOpen: boolean,
  ) {}

  /** Returns what `find` finds. While the gate is closed, `find` is not called. */
  look<T>(find: () => T | undefined): T | undefined {
    if (this.now() < this.closedUntil) {
      return undefined;
    }
    const found = find();
    if (found === undefined && !this.isAlwaysOpen) {
      this.closedUntil = this.now() + CLOSED_MILLIS;
    }
    return found;
  }

  /** Call it when a wave has been answered. */
  open(): void {
    this.closedUntil = -Infinity;
  }
}
