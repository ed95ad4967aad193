import type { Clock } from '../clock.js';
import { failed } from '../rpc/rpc-error.js';
import { CLOSED_MILLIS } from './gate.js';

const MAX_WAITING = 1024;
const MAX_WAIT_MILLIS = 30_000;

interface Waiting {
  readonly key: string;
  readonly isHit: () => boolean;
  readonly since: number;
  readonly end: (error?: unknown) => void;
}

function flooded(): Error {
  return failed(
    'A caller floods the wallet with unknown transaction hashes or senders. One a second is answered, so that no page ' +
      "can search for yours. Close the page that sends them. If one program is the only caller, set 'singleCaller'.",
  );
}

/**
 * A gate for a store that no lookup can replace, so requests wait while it is closed. They pass in the order of their
 * arrival: a priority for any key would tell its caller that the key is the user's. Holds private data.
 */
export class WaitingGate {
  private readonly queue = new Set<Waiting>();
  private closedUntil = -Infinity;
  /** The key that closed the gate. To name it again is no new guess, as when a nonce and an estimate have one sender. */
  private missed: string | undefined;
  private cancelTimer = (): void => {};

  /** @param isAlwaysOpen true if the wallet has a single caller */
  constructor(
    private readonly clock: Clock,
    private readonly isAlwaysOpen: boolean,
  ) {}

  /**
   * Waits until a request may learn what the store has for this key. Rejects if too many wait, or for too long.
   *
   * @param isHit called in the request's turn. If it returns false, the next different key waits for a second
   */
  async pass(key: string, isHit: () => boolean, signal: AbortSignal | undefined): Promise<void> {
    if (this.isAlwaysOpen) {
      return;
    }
    if (this.queue.size >= MAX_WAITING) {
      throw flooded();
    }
    await new Promise<void>((resolve, reject) => {
      const leave = (): void => waiting.end(failed('The caller disconnected.'));
      const end = (error?: unknown): void => {
        this.queue.delete(waiting);
        signal?.removeEventListener('abort', leave);
        return error === undefined ? resolve() : reject(error);
      };
      const waiting: Waiting = { key, isHit, since: this.clock.now(), end };
      this.queue.add(waiting);
      signal?.addEventListener('abort', leave);
      return signal?.aborted ? leave() : this.advance();
    });
  }

  private advance(): void {
    this.cancelTimer();
    for (const { key, isHit, since, end } of this.queue) {
      const now = this.clock.now();
      if (now - since > MAX_WAIT_MILLIS) {
        end(flooded());
      } else if (now >= this.closedUntil) {
        if (!isHit()) {
          [this.missed, this.closedUntil] = [key, now + CLOSED_MILLIS];
        }
        end();
      } else if (key === this.missed) {
        end();
      } else {
        // That comparison was a guess too, which a caller could repeat by leaving and coming again.
        this.missed = undefined;
        this.cancelTimer = this.clock.after(this.closedUntil - now, () => this.advance());
        return;
      }
    }
  }
}
