import { asFailure, type MorphogenError } from '../failure.js';
import { STEP_MILLIS } from './hedging.js';

/** How to get one answer from some processes, of which any will do. */
export interface Race<T> {
  /**
   * Asks one of them. It has to end by itself.
   *
   * @param isOver aborted when the answer is no longer needed
   * @param left how many of the processes have not been asked before, this one included
   */
  ask(process: string, isOver: AbortSignal, left: number): Promise<T>;
  /** Without an answer for so long, the next process is asked too. */
  readonly hedgeMillis: number;
  mayHedge(next: string): boolean;
  /** Returns whether another process may answer after this failure. */
  goesOn(process: string, failure: MorphogenError): boolean;
}

export interface Winner<T> {
  readonly process: string;
  readonly answer: T;
  /** At most a step more than it took. */
  readonly millis: number;
  /** Those that were asked before it, and have not answered. */
  readonly overtaken: readonly string[];
}

/**
 * Asks one process after another, each as soon as the one before has failed or is late, and returns the first answer. Fails as
 * the last one has. Time is counted in steps of a timer, and a busy thread misses steps. So the client's own computing, which may
 * depend on what it has found, causes no hedge.
 */
export function firstAnswer<T>(processes: readonly string[], race: Race<T>): Promise<Winner<T>> {
  return new Promise((resolve, reject) => {
    const unasked = [...processes];
    const running: { readonly process: string; readonly at: number; readonly over: AbortController }[] = [];
    let now = 0;
    let hedgeAt = Infinity;
    const timer = setInterval(() => {
      now += STEP_MILLIS;
      if (now >= hedgeAt) {
        hedgeAt = Infinity;
        if (race.mayHedge(unasked[0])) {
          askNext();
        }
      }
    }, STEP_MILLIS);
    const finish = (): void => {
      clearInterval(timer);
      running.splice(0).forEach(({ over }) => over.abort());
    };
    const askNext = (): void => {
      const attempt = { process: unasked.shift()!, at: now, over: new AbortController() };
      running.push(attempt);
      hedgeAt = unasked.length === 0 ? Infinity : now + race.hedgeMillis;
      const answered = (answer: T): void => {
        const place = running.indexOf(attempt);
        if (place >= 0) {
          const overtaken = running.slice(0, place).map(({ process }) => process);
          running.splice(place, 1);
          finish();
          resolve({ process: attempt.process, answer, millis: now + STEP_MILLIS - attempt.at, overtaken });
        }
      };
      const failed = (error: unknown): void => {
        const place = running.indexOf(attempt);
        if (place < 0) {
          return;
        }
        running.splice(place, 1);
        const failure = asFailure(error);
        if (!race.goesOn(attempt.process, failure) || running.length + unasked.length === 0) {
          finish();
          reject(failure);
        } else if (place === running.length && unasked.length > 0) {
          askNext();
        }
      };
      race.ask(attempt.process, attempt.over.signal, unasked.length + 1).then(answered, failed);
    };
    askNext();
  });
}
