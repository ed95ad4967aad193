import { MorphogenError } from '../../failure.js';
import type { Parties } from './parties.js';

/** Less than a slot, so that a party which is always one block behind is noticed. */
const MAX_DELAY_MILLIS = 8000;
const QUIET_MILLIS = 600_000;
const CATCH_UP_MILLIS = 60_000;

/**
 * Warns of a party that shows new blocks later than the other. By doing so to one client, a party gives it a `latest`
 * block of its own, and can then recognise the fees of its transactions.
 */
export class LagWatch {
  /** A block that only one party has shown. */
  private awaited: { readonly number: number; readonly since: number } | undefined;
  /** When each message was last reported. An outage must not silence the warning of a lag that outlasts it. */
  private readonly reportedAt = new Map<string, number>();
  /** Until when each party may still be behind because of its last outage. */
  private readonly catchesUpUntil = [-Infinity, -Infinity];

  constructor(
    private readonly parties: Pick<Parties, 'headNumbers' | 'unreachable' | 'withoutNode'>,
    private readonly report: (problem: MorphogenError) => void,
  ) {}

  /** Compares the parties' heads. Call it periodically. */
  check(nowMillis: number): void {
    for (const party of [...this.parties.unreachable(), ...this.parties.withoutNode()]) {
      this.catchesUpUntil[party] = nowMillis + CATCH_UP_MILLIS;
    }
    const [zero, one] = this.parties.headNumbers();
    if (zero === one) {
      this.awaited = undefined;
    } else if (this.awaited === undefined || Math.min(zero, one) >= this.awaited.number) {
      this.awaited = { number: Math.max(zero, one), since: nowMillis };
    } else if (nowMillis >= this.awaited.since + MAX_DELAY_MILLIS) {
      this.warnOf(zero < one ? 0 : 1, nowMillis);
    }
  }

  private warnOf(party: number, nowMillis: number): void {
    const message =
      nowMillis < this.catchesUpUntil[party]
        ? `Party ${party} is behind the other because of an outage. Send once it has caught up.`
        : `Party ${party} shows new blocks at least ${MAX_DELAY_MILLIS / 1000} s later than the other, as when it is ` +
          'overloaded or hangs. If it does so only to you, it can recognise your transactions by their fees. Send ' +
          'later, or inform both operators.';
    if (nowMillis >= (this.reportedAt.get(message) ?? -Infinity) + QUIET_MILLIS) {
      this.reportedAt.set(message, nowMillis);
      this.report(new MorphogenError('PARTY_LAGS', message, { party: `${party}` }));
    }
  }
}
