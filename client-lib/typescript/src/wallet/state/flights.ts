/** A wave's first round trip has most of its upload. With two in it at once, the uplink works during their pauses. */
const MAX_IN_FIRST_ROUND_TRIP = 2;
/** Bounds the memory, and the work that a party which withholds answers is sent. */
const MAX_IN_FLIGHT = 4;

/** Counts the waves (batches of PIR lookups) of one burst that are on their way. The servers see all that it counts. */
export class Flights {
  count = 0;
  private inFirstRoundTrip = 0;
  private mayOverlap = true;

  get hasRoom(): boolean {
    return this.mayOverlap && this.count < MAX_IN_FLIGHT && this.inFirstRoundTrip < MAX_IN_FIRST_ROUND_TRIP;
  }

  begin(): void {
    this.count++;
    this.inFirstRoundTrip++;
  }

  beginSecondRoundTrip(): void {
    this.inFirstRoundTrip = Math.max(0, this.inFirstRoundTrip - 1);
  }

  end(): void {
    this.count--;
    this.inFirstRoundTrip = Math.min(this.inFirstRoundTrip, this.count);
  }

  /** From now on, waves leave one at a time. A refusal then counts once, and no wave is under way during a restart. */
  stopOverlap(): void {
    this.mayOverlap = false;
  }
}
