import { MorphogenError } from '../../failure.js';
import type { Parties } from './parties.js';

/** Less than a slot, so that a party which is always one block behind is noticed. */
const MAX_DELAY_MILLIS = 8000;
const QUIET_MILLIS = 600_000;

/**
 * Warns of a party that shows new blocks later than the other. By doing so to one client, a party gives it a `latest`
 * block of its own, and can then recognise the fees of its transactions.
 */
export class LagWatch {
  /** A block that only one party has shown. */
  private awaited: { readonly number: number; readonly since: number } | undefined;
  private reportedAt = -Infinity;

  constructor(
    private readonly parties: Pick<Parties, 'headNumbers'>,
    private readonly report: (problem: MorphogenError) => void,
  ) {}

  /** Compares the parties' heads. Call it periodically. */
  check(nowMillis: number): void {
    const [zero, one] = this.parties.headNumbers();
    if (zero === one) {
      this.awaited = undefined;
    } else if (this.awaited === undefined || Math.min(zero, one) >= this.awaited.number) {
      this.awaited = { number: Math.max(zero, one), since: nowMillis };
    } else if (nowMillis >= Math.max(this.awaited.since + MAX_DELAY_MILLIS, this.reportedAt + QUIET_MILLIS)) {
      this.reportedAt = nowMillis;
      const party = zero < one ? '0' : '1';
      const message =
        `Party ${party} shows new blocks at least ${MAX_DELAY_MILLIS / 1000} s later than the other. If it does so ` +
        'only to you, it can recognise your transactions by their fees. Send later, or inform both operators.';
      this.report(new MorphogenError('PARTY_LAGS', message, { party }));
    }
  }
}
