import type { Block } from '../../read/account.js';

/** What the schedule knows of a wallet's call. */
export class ScheduledCall {
  isOpen = true;
  waits = false;
  needsCode = false;

  /**
   * @param owesBurst whether it is new or lacks code, and has not had a burst with code for that
   * @param since since when it wants a burst
   */
  constructor(
    public block: Block,
    readonly namesLatest: boolean,
    public owesBurst: boolean,
    readonly dataBytes: number,
    public since: number,
  ) {}

  get wantsBurst(): boolean {
    return this.waits || this.owesBurst;
  }

  /** Says whether it waits for a lookup, and whether for one of code. */
  setWaiting(forLookup: boolean, forCode: boolean, now: number): void {
    if (!this.wantsBurst) {
      this.since = now;
    }
    this.waits = forLookup;
    this.needsCode = forCode;
  }
}
