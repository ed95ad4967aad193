import { MorphogenError } from '../failure.js';

const MAX_ATTEMPTS_AT_ONCE = 3;
const MILLIS_PER_ATTEMPT = 30_000;
/** TCP repeats a handshake that is older than this too seldom to wait for. */
const OLD_HANDSHAKE_MILLIS = 3_000;

export interface NodeConnection {
  start(): void;
  end(why: MorphogenError): void;
}

/**
 * Applies what the watch of a party's view finds out about the network to the connections to that party's nodes. While the
 * watch is lost and no node is connected, the machine may be offline, and only a few connections are tried. Each party has
 * its own, so that neither can change what the other sees.
 */
export class Reachability {
  private readonly waiting = new Set<NodeConnection>();
  /** `at` is the time of the last message, or else of the handshake's start. */
  private readonly started = new Map<NodeConnection, { isOpen: boolean; at: number }>();
  /** When the allowance of attempts is whole again. */
  private refilledAt = 0;
  private firstCause: string | undefined;
  /** Why the last handshake has failed, which says more than a broken watch: that the proxy is gone, for example. */
  private lastAttempt = '';

  watchFailed({ message }: MorphogenError): void {
    this.firstCause ??= message;
  }

  handshakeFailed({ message }: MorphogenError): void {
    this.lastAttempt = ` (Last attempt: ${message})`;
  }

  viewArrived(): void {
    if (this.firstCause !== undefined) {
      this.firstCause = undefined;
      this.refilledAt = 0;
      this.drop(performance.now() - OLD_HANDSHAKE_MILLIS, false);
      this.admit();
    }
  }

  /** Ends the connections that have been silent since this time, as the watch's has. Their requests are sent again. */
  dropSilent(since: number): void {
    this.drop(since, true);
  }

  /** Starts a connection now or when another one has succeeded, or else ends it. */
  add(connection: NodeConnection): void {
    this.waiting.add(connection);
    this.admit();
  }

  heard(connection: NodeConnection): void {
    this.started.set(connection, { isOpen: true, at: performance.now() });
    this.refilledAt = 0;
    this.admit();
  }

  remove(connection: NodeConnection): void {
    this.waiting.delete(connection);
    this.started.delete(connection);
    this.admit();
  }

  private admit(): void {
    const { firstCause, started } = this;
    for (const next of this.waiting) {
      if (firstCause === undefined || [...started.values()].some(({ isOpen }) => isOpen) || this.takeAttempt()) {
        started.set(next, { isOpen: false, at: performance.now() });
        next.start();
      } else if (started.size === 0) {
        queueMicrotask(() => next.end(new MorphogenError('UNAVAILABLE', firstCause + this.lastAttempt)));
      } else {
        return;
      }
      this.waiting.delete(next);
    }
  }

  private takeAttempt(): boolean {
    const now = performance.now();
    const owed = Math.max(0, Math.floor(this.refilledAt - now)) + MILLIS_PER_ATTEMPT;
    if (owed > MAX_ATTEMPTS_AT_ONCE * MILLIS_PER_ATTEMPT) {
      return false;
    }
    this.refilledAt = now + owed;
    return true;
  }

  private drop(since: number, openOnesToo: boolean): void {
    const message = 'A connection to a node fell silent: the network has changed or is down.';
    [...this.started]
      .filter(([, { isOpen, at }]) => at < since && (openOnesToo || !isOpen))
      .forEach(([connection]) =>
        connection.end(new MorphogenError('UNAVAILABLE', message, { staleConnection: 'true' })),
      );
  }
}
