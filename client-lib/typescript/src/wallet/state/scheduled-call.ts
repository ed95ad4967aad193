import type { Block } from '../../read/account.js';
import { type CallSize, MAX_ORDINARY } from './call-size.js';

/**
 * The burst that a call still has to cause, even if all that it reads is at hand.
 * - `burst`: it is new, and calls public contracts alone.
 * - `burst with code`: it is new, or has lacked code.
 */
export type Owed = 'nothing' | 'burst' | 'burst with code';

/** What the schedule knows of a wallet's call. */
export class ScheduledCall {
  /** Whether it is a portfolio, or has come with so many others that together they are one. */
  isOfPortfolio: boolean;
  isOpen = true;
  waits = false;
  needsCode = false;
  /** For how many leaves of public contracts it waits. */
  listedNeeds = 0;

  /** @param since since when it wants a burst */
  constructor(
    public block: Block,
    readonly namesLatest: boolean,
    public owed: Owed,
    readonly size: CallSize,
    public since: number,
  ) {
    this.isOfPortfolio = size.targets > MAX_ORDINARY;
  }

  get wantsBurst(): boolean {
    return this.waits || this.owed !== 'nothing';
  }

  /** Whether it is in the EVM, and so may lack more soon. */
  get runs(): boolean {
    return this.isOpen && !this.waits;
  }

  /** Says whether it waits for a lookup, whether for one of code, and for how many leaves of public contracts. */
  setWaiting(forLookup: boolean, forCode: boolean, forListed: number, now: number): void {
    if (!this.wantsBurst) {
      this.since = now;
    }
    this.waits = forLookup;
    this.needsCode = forLookup && forCode;
    this.listedNeeds = forLookup ? forListed : 0;
  }
}
