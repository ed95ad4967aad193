import type { Block } from '../../read/account.js';
import { type CallSize, MAX_ORDINARY } from './call-size.js';

/**
 * The burst that an RPC call must trigger even if the cache can answer the call. The burst hides cache hits from the
 * parties.
 *
 * `without code`: no bytecode lookups. For the user's first call to each function of a preloaded contract.
 *
 * `with code`: includes bytecode lookups. For the user's first call to any other function, and for any call that misses
 * the code cache.
 */
export type RequiredBurst = 'none' | 'without code' | 'with code';

/** What the scheduler knows about one RPC call. */
export class ScheduledCall {
  /**
   * Whether this RPC call reads many contracts or slots, alone or together with other queued calls, as in a scan of
   * token balances. Such "portfolios" are queued separately.
   */
  isInPortfolio: boolean;
  isOpen = true;
  isWaiting = false;
  needsCode = false;
  /** How many accounts and slots the RPC call still needs from public contracts. */
  listedNeeds = 0;
  /** How many slots the cache lacks among the call's last needs and guesses, also while the call runs. */
  lack = 0;
  /** Whether the RPC call runs in the EVM, and the wallet does not remember which state the same request read. */
  isFirstRun = false;
  /** How many rounds the RPC call has begun. In a round, it waits for the state that one execution found missing. */
  rounds = 0;
  /** How many accounts, slots and bytecodes the RPC call lacked when it last began to wait. */
  roundSize = 0;
  /** How many bursts the RPC call has asked for new state. */
  bursts = 0;
  /** Whether the RPC call was the user's first to one of its functions. */
  readonly isNew: boolean;
  readonly openedAt: number;
  private countedRound = -1;

  /** @param since the time at which the RPC call began to need lookups, in milliseconds */
  constructor(
    public block: Block,
    readonly followsLatest: boolean,
    public requiredBurst: RequiredBurst,
    readonly size: CallSize,
    public since: number,
  ) {
    this.isInPortfolio = size.targets > MAX_ORDINARY;
    this.isNew = requiredBurst !== 'none';
    this.openedAt = since;
  }

  get wantsBurst(): boolean {
    return this.isWaiting || this.requiredBurst !== 'none';
  }

  /** Whether the RPC call is executing in the EVM, and so may soon need more state. */
  get isExecuting(): boolean {
    return this.isOpen && !this.isWaiting;
  }

  beginRound(missing: number): void {
    this.rounds++;
    this.roundSize = missing;
  }

  /** Records that a burst serves the RPC call. The burst is not counted if the call only goes on waiting. */
  joinBurst(): void {
    this.requiredBurst = 'none';
    this.bursts += this.countedRound === this.rounds ? 0 : 1;
    this.countedRound = this.rounds;
  }

  /**
   * Records whether the RPC call is waiting for a lookup, whether it needs bytecode, and how many items of state it
   * needs from public contracts.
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
