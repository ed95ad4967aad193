import type { Clock } from '../clock.js';
import type { Parties } from '../head/parties.js';
import { failed } from '../rpc/rpc-error.js';

const OVERDUE_MILLIS = 3_000;

/**
 * Tells when waiting for a wave is in vain: it is overdue, and a party says that it lacks a node. Neither is enough by
 * itself, since a wave may be slow and a view out of date. Knows nothing of what waves ask for.
 */
export class OutageWatch {
  private inFlight = 0;
  private overdueAt = Infinity;
  /** Whether the last wave was answered although a party said that it lacked a node. */
  private isViewRefuted = false;

  constructor(
    private readonly parties: Parties,
    private readonly clock: Clock,
  ) {}

  /** Sends a wave, and notes whether it is answered. */
  async watch<T>(wave: () => Promise<T>): Promise<T> {
    let isAnswered = false;
    this.inFlight++;
    this.overdueAt = Math.min(this.overdueAt, this.clock.now() + OVERDUE_MILLIS);
    try {
      const answer = await wave();
      isAnswered = true;
      return answer;
    } finally {
      this.inFlight--;
      this.isViewRefuted = isAnswered && this.parties.withoutNode().length > 0;
      if (isAnswered) {
        this.overdueAt = this.inFlight === 0 ? Infinity : this.clock.now() + OVERDUE_MILLIS;
      }
    }
  }

  /** Returns the error with which calls stop waiting now, if there is one. */
  failure(): Error | undefined {
    const isOverdue = this.inFlight > 0 && !this.isViewRefuted && this.clock.now() >= this.overdueAt;
    const [party] = isOverdue ? this.parties.withoutNode() : [];
    return party === undefined
      ? undefined
      : failed(`Party ${party} has no node ready for a part of the state. Try again later, or inform its operator.`);
  }
}
