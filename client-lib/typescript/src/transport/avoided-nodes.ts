const AFTER_FAILURE_MILLIS = 10_000;
/** Finding a silent node again costs seconds and a hedge, so a client that asks seldom avoids it for longer. */
const AFTER_SILENCE_MILLIS = 60_000;
const QUERIES_AFTER_SILENCE = 100;

/** The nodes of one party that are asked last for a while. */
export class AvoidedNodes {
  private readonly avoided = new Map<string, { readonly millis: number; readonly queries: number; failedAt: number }>();
  private queries = 0;

  constructor(private readonly now: () => number = () => performance.now()) {}

  /** Notes that a node has refused a call, or is not there. */
  failed(node: string): void {
    const before = this.avoided.get(node);
    if (before !== undefined && this.contains(node)) {
      before.failedAt = this.now();
    } else {
      this.avoid(node, AFTER_FAILURE_MILLIS, 0);
    }
  }

  /** Notes that a node has not answered in time, or that another has overtaken it. */
  wasSilent(node: string): void {
    this.avoid(node, AFTER_SILENCE_MILLIS, QUERIES_AFTER_SILENCE);
  }

  /** Notes that a node has answered a query. */
  answered(node: string): void {
    this.avoided.delete(node);
    this.queries++;
  }

  contains(node: string): boolean {
    const until = this.avoided.get(node);
    return until !== undefined && (this.now() < until.millis || this.queries < until.queries);
  }

  /** Returns whether a node has failed or was silent so recently that a hedge to it would be wasted. */
  hasJustFailed(node: string): boolean {
    return this.now() - (this.avoided.get(node)?.failedAt ?? -Infinity) < AFTER_FAILURE_MILLIS;
  }

  private avoid(node: string, millis: number, queries: number): void {
    [...this.avoided.keys()].filter((one) => !this.contains(one)).forEach((one) => this.avoided.delete(one));
    this.avoided.set(node, { millis: this.now() + millis, queries: this.queries + queries, failedAt: this.now() });
  }
}
