import { afterPendingEvents } from '../event-loop.js';
import { failed } from '../rpc/rpc-error.js';

const SLICE_MILLIS = 15;

/**
 * Lets one request at a time have the processor, for a slice. The next slice goes to the request that has had the least
 * time, so one that loops holds up no other, and the event loop runs in between.
 */
export class TimeSlices {
  private readonly waiting: { readonly spent: number; readonly go: () => void }[] = [];
  private isTaken = false;

  take(spent: number): Promise<void> {
    if (!this.isTaken) {
      this.isTaken = true;
      return Promise.resolve();
    }
    return new Promise((go) => this.waiting.push({ spent, go }));
  }

  give(): void {
    afterPendingEvents(() => {
      const next = this.waiting.sort((one, other) => one.spent - other.spent).shift();
      this.isTaken = next !== undefined;
      next?.go();
    });
  }
}

/** One request's turns at the processor. The clock decides when it waits, and never what it returns. */
export class Turns {
  private spent = 0;
  private sliceBegin = 0;

  constructor(
    private readonly slices: TimeSlices,
    private readonly now: () => number,
    private readonly signal?: AbortSignal,
  ) {}

  /** Puts these turns before all others. A warm-up's are, or its reads in the clear would show how busy the wallet is. */
  first(): this {
    this.spent = -Number.MAX_VALUE;
    return this;
  }

  /** Does work in slices. The work must call `pace` often. */
  async spend<T>(work: () => Promise<T>): Promise<T> {
    await this.begin();
    try {
      this.requireWanted();
      return await work();
    } finally {
      this.end();
    }
  }

  /** Waits for another slice if this one is over; fails if the request has been given up. */
  pace(): Promise<void> | undefined {
    if (this.now() - this.sliceBegin < SLICE_MILLIS) {
      return undefined;
    }
    this.end();
    return this.begin().then(() => this.requireWanted());
  }

  requireWanted(): void {
    if (this.signal?.aborted) {
      throw failed('The call was given up.');
    }
  }

  private async begin(): Promise<void> {
    await this.slices.take(this.spent);
    this.sliceBegin = this.now();
  }

  private end(): void {
    this.spent += this.now() - this.sliceBegin;
    this.slices.give();
  }
}
