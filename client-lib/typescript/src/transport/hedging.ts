/** Times are rounded up to this, so that the moment of a hedge says little of the client's own speed. */
export const STEP_MILLIS = 250;
const TIMES_USUAL = 3;
export const MARGIN_MILLIS = 1_000;
/** Both parties' traffic on a line of 8 Mbit/s. */
const SLOW_LINE_BYTES_PER_MILLI = 500;
const QUERIES_PER_HEDGE = 10;
const FIRST_HEDGES = 8;
const MAX_SHAPES = 1024;

/** What the time of a query depends on. */
export interface Shape {
  readonly table: string;
  /** Of the query and its answer. */
  readonly bytes: number;
}

/**
 * Decides when a query that one replica has not answered goes to the next one too ("Hedging" in docs/protocol/lookups.md). Each party has
 * its own, which knows only how long that party took for queries whose sizes it saw.
 */
export class Hedging {
  private readonly usualMillis = new Map<string, number>();
  /** Counts queries; a hedge uses up `QUERIES_PER_HEDGE`. */
  private allowance = FIRST_HEDGES * QUERIES_PER_HEDGE;

  constructor(private readonly marginMillis = MARGIN_MILLIS) {}

  /** Counts a new query, and returns after how many milliseconds without an answer it may be hedged. */
  begin(shape: Shape): number {
    this.allowance = Math.min(this.allowance + 1, FIRST_HEDGES * QUERIES_PER_HEDGE);
    const usual = this.usualMillis.get(keyOf(shape));
    return usual === undefined
      ? 2 * this.marginMillis + Math.floor(shape.bytes / SLOW_LINE_BYTES_PER_MILLI)
      : Math.max(TIMES_USUAL * usual, usual + this.marginMillis);
  }

  /** Returns whether a query may be hedged, and counts it then. */
  tryHedge(): boolean {
    const isAllowed = this.allowance >= QUERIES_PER_HEDGE;
    this.allowance -= isAllowed ? QUERIES_PER_HEDGE : 0;
    return isAllowed;
  }

  /** Notes how long a replica took. The usual time falls at once, since a first answer includes the connection's handshake. */
  answered(shape: Shape, millis: number): void {
    if (this.usualMillis.size >= MAX_SHAPES) {
      this.usualMillis.clear();
    }
    const now = roundedUp(millis);
    const usual = this.usualMillis.get(keyOf(shape)) ?? Infinity;
    this.usualMillis.set(keyOf(shape), now < usual ? now : roundedUp(Math.floor((3 * usual + now) / 4)));
  }
}

function keyOf({ table, bytes }: Shape): string {
  return `${bytes} ${table}`;
}

function roundedUp(millis: number): number {
  return STEP_MILLIS * Math.max(1, Math.ceil(millis / STEP_MILLIS));
}
