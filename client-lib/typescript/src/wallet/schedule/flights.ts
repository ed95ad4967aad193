/** Bounds the memory, and the work that a party which withholds answers is sent. */
const MAX_IN_FLIGHT = 4;

/** Counts the waves of one burst that are on their way. The parties see all that it counts. */
export class Flights {
  count = 0;
  /** The keys for branches are most of a wave's upload. Two waves that sent them at once would both end late. */
  private isSendingBranchKeys = false;
  private mayOverlap = true;

  get hasRoom(): boolean {
    return this.mayOverlap && this.count < MAX_IN_FLIGHT && !this.isSendingBranchKeys;
  }

  begin(): void {
    this.count++;
    this.isSendingBranchKeys = true;
  }

  recordBranchKeysSent(): void {
    this.isSendingBranchKeys = false;
  }

  end(): void {
    this.count--;
  }

  /** From now on, waves leave one at a time. A refusal then counts once, and no wave is under way during a restart. */
  stopOverlap(): void {
    this.mayOverlap = false;
  }
}
