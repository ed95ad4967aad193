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

/** The processor time of one request. */
export class Budget {
  private spent = 0;
  private sliceBegin = 0;

  constructor(
    private readonly slices: TimeSlices,
    private readonly maxMillis: number,
    private readonly now: () => number,
  ) {}

  get spentMillis(): number {
    return this.spent;
  }

  /** Does work in slices. The work must call `pace` often. */
  async spend<T>(work: () => Promise<T>): Promise<T> {
    await this.begin();
    try {
      this.requireTime();
      return await work();
    } finally {
      this.end();
    }
  }

  /** Waits for another slice if this one is over; fails if the request has had all its time. */
  pace(): Promise<void> | undefined {
    if (this.now() - this.sliceBegin < SLICE_MILLIS) {
      return undefined;
    }
    this.end();
    return this.begin().then(() => this.requireTime());
  }

  private async begin(): Promise<void> {
    await this.slices.take(this.spent);
    this.sliceBegin = this.now();
  }

  private end(): void {
    this.spent += this.now() - this.sliceBegin;
    this.slices.give();
  }

  private requireTime(): void {
    if (this.spent > this.maxMillis) {
      throw failed(`execution aborted (timeout = ${this.maxMillis / 1000}s)`);
    }
  }
}
