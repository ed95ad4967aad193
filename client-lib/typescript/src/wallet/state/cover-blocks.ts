import type { Block } from '../../read/account.js';
import { MAX_WAVE_BLOCK_INTERVAL } from '../blocks/party-history.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import type { CoverHead } from '../head/cover-head.js';
import { type Head, isInWindow, isSame } from '../head/head.js';
import type { StateCache } from './state-cache.js';
import type { StateDiffFollower } from './state-diff-follower.js';

/** Lookups move to a block that has been the newest for this long, since a test chain may never make another. */
const STANDSTILL_MILLIS = 60_000;

/**
 * Chooses the blocks for cover traffic. A transaction's fees reveal its sender's `latest` block, so that block must not
 * depend on when the wallet started. Waves name the last block with an aligned number, and state diffs carry the values
 * to the newest block, which is `latest`. Without state diffs, `latest` is the aligned block. It is never one in
 * between, which a party could pick to mark a client.
 */
export class CoverBlocks {
  /** The distance between aligned blocks. On mainnet, it gives a call 16 ticks at one block if the maximum allows. */
  private readonly interval: number;
  private last: CoverHead | undefined;
  private newestSince = 0;

  constructor(
    private readonly chain: HeaderChain,
    private readonly stateDiffs: StateDiffFollower,
    private readonly cache: StateCache,
    tickSeconds: number,
  ) {
    this.interval = tickSeconds <= 6 ? 8 : tickSeconds <= 12 ? 16 : MAX_WAVE_BLOCK_INTERVAL;
  }

  /** Fetches the state diffs up to a new chain head, and returns the blocks to use. Calls must not overlap. */
  async follow(head: Head, nowMillis: number): Promise<CoverHead> {
    const newest = head.latest;
    const aligned = this.ancestor(head, newest.number - (newest.number % this.interval));
    await this.stateDiffs.follow(aligned);
    await this.stateDiffs.follow(newest);
    if (this.last === undefined || !isSame(this.last.followed.latest, newest)) {
      this.newestSince = nowMillis;
    }
    const wanted = nowMillis - this.newestSince >= STANDSTILL_MILLIS ? newest : this.wanted(head, aligned);
    const latest = wanted === aligned && this.lacksStateDiffs(head, wanted) ? wanted : newest;
    this.last = { followed: head, waveBlock: this.cache.carries(wanted, latest) ? wanted : latest, latest };
    return this.last;
  }

  /** Returns the aligned block, unless lookups have already had to move past it. */
  private wanted(head: Head, aligned: Block | undefined): Block {
    const before = this.last?.waveBlock;
    const stays = before !== undefined && before.number > (aligned?.number ?? -1) && isInWindow(head, before);
    return stays ? before : (aligned ?? head.latest);
  }

  /** Returns whether no state diff has led on from a block. A later gap must not take `latest` back to it. */
  private lacksStateDiffs(head: Head, block: Block): boolean {
    const child = this.ancestor(head, block.number + 1);
    return child !== undefined && !this.cache.carries(block, child) && (this.last?.latest.number ?? 0) <= block.number;
  }

  /** Returns a served block if headers link it to the newest one. The source of headers has confirmed only that. */
  private ancestor({ window, latest }: Head, number: number): Block | undefined {
    return window.find((block) => block.number === number && this.chain.descendsFrom(latest, block));
  }
}
