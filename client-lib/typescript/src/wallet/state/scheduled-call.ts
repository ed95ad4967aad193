import type { Block } from '../../read/account.js';
import { type CallSize, MAX_ORDINARY } from './call-size.js';

/**
 * The burst of PIR lookups that a call must still cause even if all its state is cached, so that traffic does not
 * reveal cache hits. A first-time call of public contracts alone needs one `without code`. Other first-time calls, and
 * calls that miss the code cache, need one `with code`.
 */
export type RequiredBurst = 'none' | 'without code' | 'with code';

/** The scheduler's view of one RPC call. */
export class ScheduledCall {
  /** Whether the call is a portfolio (bulk read), by its own size or together with the calls queued beside it. */
  isInPortfolio: boolean;
  isOpen = true;
  isWaiting = false;
  needsCode = false;
  /** The number of values that the call is waiting for in contracts on the list of public contracts. */
  listedNeeds = 0;

  /** @param since the time at which the call began to need PIR lookups, in milliseconds */
  constructor(
    public block: Block,
    readonly followsLatest: boolean,
    public requiredBurst: RequiredBurst,
    readonly size: CallSize,
    public since: number,
  ) {
    this.isInPortfolio = size.targets > MAX_ORDINARY;
  }

  get wantsBurst(): boolean {
    return this.isWaiting || this.requiredBurst !== 'none';
  }

  /** Whether the call is executing in the EVM, and so may soon need more state. */
  get isExecuting(): boolean {
    return this.isOpen && !this.isWaiting;
  }

  /**
   * Records whether the call is waiting for a PIR lookup, whether it needs bytecode, and how many values of public
   * contracts it needs.
   */
  setWaiting(forLookup: boolean, forCode: boolean, forListed: number, now: number): void {
    if (!this.wantsBurst) {
      this.since = now;
    }
    this.isWaiting = forLookup;
    this.needsCode = forLookup && forCode;
    this.listedNeeds = forLookup ? forListed : 0;
  }
}
