import { MorphogenError } from '../../failure.js';
import type { Block } from '../../read/account.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import { type Clock, sleep } from '../clock.js';
import { failed } from '../rpc/rpc-error.js';
import { type ChosenBlock, requireFresh } from './chosen-block.js';
import { FinalityTags } from './finality-tags.js';
import { Freshness, STATE_WINDOW_BLOCKS } from './freshness.js';
import { HeadPoller, OFFLINE_PAUSE_MILLIS, type PollResult } from './head-poller.js';
import type { CoverHead } from './cover-head.js';
import { type Head, isInWindow, isSame, MAX_LAG } from './head.js';
import { type HeaderTrust, isConflict } from './header-trust.js';
import type { Parties } from './parties.js';

const STEP_MILLIS = 250;
const SOURCE_POLL_MILLIS = 4000;
/** A JSON-RPC request need not wait for a running poll of the chain head if the last poll ended within this time. */
const MAX_POLL_AGE_MILLIS = 12_000;

export interface HeadSettings {
  /** The age beyond which the latest block is rejected as stale; 0 for no limit. */
  readonly maxAgeSeconds?: number | undefined;
  /** How long a JSON-RPC request waits for a block that is not available yet. */
  readonly timeoutMillis: number;
  /** Interval between the waves of cover traffic; undefined if that is off. */
  readonly coverSeconds?: number | undefined;
}

/**
 * Tracks the wallet's `latest` block: the newest that both parties have and that the user's light client or execution
 * client, if any, confirms.
 *
 * Bursts are padded so that the parties cannot tell when a JSON-RPC request finishes. During a burst, `latest` is held,
 * so no request waits for a party to resolve the tag. Otherwise, a party could announce new blocks one by one. The
 * block or length of the next burst would then tell that party when the previous request finished. With cover traffic,
 * `latest` moves only with `holdForCover`.
 */
export class ChainHead {
  /** Called after every poll of the chain head, whether a timer or a JSON-RPC request triggered it. */
  onPolled = (): void => {};
  readonly tags: FinalityTags;
  private readonly poller: HeadPoller;
  private readonly freshness: Freshness;
  private live: PollResult = { partiesNumber: 0 };
  private lastGood: Head | undefined;
  private held: Head | undefined;
  private cover: CoverHead | undefined;
  /**
   * The head block, if any, that the user's light client or execution client has rejected as not canonical, with the
   * error message.
   */
  private conflict: { readonly block: Block; readonly why: string } | undefined;
  private polling: Promise<void> | undefined;
  private polledAt = -Infinity;
  private checkedAt = -Infinity;

  constructor(
    parties: Parties,
    private readonly trust: HeaderTrust,
    private readonly chain: HeaderChain,
    private readonly settings: HeadSettings,
    private readonly clock: Clock,
  ) {
    this.freshness = new Freshness(trust, settings.maxAgeSeconds);
    this.tags = new FinalityTags(parties);
    this.poller = new HeadPoller(parties, trust, chain, clock);
  }

  /**
   * The latest block from the last poll of the chain head, even while JSON-RPC requests are pinned ("held") to an older
   * block.
   */
  get unheld(): Block | undefined {
    return this.live.head?.latest;
  }

  /** The chain head found by the last poll of the parties. */
  get found(): Head | undefined {
    return this.live.head;
  }

  /** The block to which the `latest` tag resolves, if any, however old it is. */
  get last(): Block | undefined {
    return (this.held ?? (this.settings.coverSeconds ? undefined : this.live.head))?.latest;
  }

  /** Whether there is a latest block that is not stale. Sends no request. */
  get isFresh(): boolean {
    const head = this.last && (this.held ?? this.live.head);
    return head !== undefined && this.staleness(head) === undefined;
  }

  /** The block that waves for `latest` name. With cover traffic, it may be an ancestor of `latest`. */
  get waveBlock(): Block | undefined {
    return this.cover?.waveBlock ?? this.last;
  }

  /**
   * Polls for a new head block. Call it on a timer, so that the traffic is independent of user activity. Never rejects.
   */
  poll(): Promise<void> {
    this.polling ??= this.poller.poll().then((result) => {
      this.polling = undefined;
      this.polledAt = this.clock.now();
      this.live = result ?? this.live;
      this.lastGood = this.live.head ?? this.lastGood;
      this.onPolled();
    });
    return this.polling;
  }

  /**
   * Asks the user's light client or execution client for its latest block number, and whether our head is still
   * canonical. Give this check its own timer, because the parties can stall `poll`. Also, `latest` may be held at an
   * older block, which polling does not recheck. Never rejects.
   */
  async checkSource(): Promise<void> {
    const block = (this.held ?? this.lastGood)?.latest;
    // Until the parties or the source have answered once, the machine may be offline.
    const hasHeard = block !== undefined || this.trust.newestNumber > 0;
    const pause = hasHeard ? SOURCE_POLL_MILLIS : OFFLINE_PAUSE_MILLIS;
    if (this.clock.now() < this.checkedAt + pause || this.poller.isSourcePaused) {
      return;
    }
    this.checkedAt = Infinity;
    try {
      await this.trust.check(block, this.chain);
      this.conflict = undefined;
    } catch (error) {
      // A failure to reach the user's light client or execution client is ignored here, because poll() reports it.
      if (block !== undefined && isConflict(error)) {
        this.recordConflict(block, error as Error);
      }
    }
    this.checkedAt = this.clock.now();
  }

  /**
   * Returns an error message if the user's light client or execution client says that this head's newest block is not
   * canonical.
   */
  conflictReason({ latest }: Head): string | undefined {
    return this.conflict && isSame(this.conflict.block, latest) ? this.conflict.why : undefined;
  }

  /** Returns whether the last poll found this block in the views of both parties. */
  isServed(block: Block): boolean {
    return this.live.head !== undefined && isInWindow(this.live.head, block);
  }

  /** Sets the blocks to use with cover traffic. Requests are answered only while both parties serve `latest`. */
  holdForCover(cover: CoverHead): void {
    const { followed, latest } = (this.cover = cover);
    const window = followed.window.filter(({ number }) => number <= latest.number);
    this.held = { window, latest, time: this.chain.known(latest.hash)?.timestamp };
  }

  /**
   * If headers show that `block` is reorged out or too old, returns the head at which to repeat that block's lookups. A
   * party's claim of a reorg is not enough. The party could fake a reorg, and learn from the subsequent traffic whether
   * a JSON-RPC request was still unanswered.
   */
  replacementOf(block: Block): Head | undefined {
    const { held, live } = this;
    const target = held && live.head && !this.isReorgedOrExpired(held.latest, live.head) ? held : live.head;
    return target && this.isReorgedOrExpired(block, target) ? target : undefined;
  }

  /**
   * Holds `latest` at `head` until `release` is called. The default is the head from the last successful poll, so a
   * party cannot prevent the hold by making a poll fail.
   */
  hold(head: Head | undefined = this.lastGood): void {
    this.held = head;
  }

  release(): void {
    this.held = undefined;
  }

  /** Returns the latest block. Throws if none is known, or if it is stale. */
  async latest(): Promise<Block> {
    const latest = await this.latestToRead();
    requireFresh(latest);
    return latest.block;
  }

  /** Returns the latest block without checking its age. Throws if there is none, or if it is not canonical. */
  async latestOfAnyAge(): Promise<Block> {
    const head = await this.await(() => true);
    requireFresh({ block: head.latest, staleness: this.conflictReason(head) });
    return head.latest;
  }

  /**
   * Returns the latest block for a state read. If the block is stale and no burst is in progress, throws. During a
   * burst, the result carries the error instead. The caller must make its own lookups before throwing that error, since
   * the parties would notice missing lookups.
   */
  async latestToRead(): Promise<ChosenBlock> {
    const head = await this.await(() => true);
    const why = this.conflictReason(head) ?? this.staleness(head);
    const cause = this.live.failure?.message ?? this.trust.trouble;
    const latest = { block: head.latest, staleness: why && [cause, why].join(' ').trim() };
    if (this.held === undefined) {
      requireFresh(latest);
    }
    return latest;
  }

  /**
   * Returns the head once the predicate holds or the timeout expires. The predicate receives the blocks whose state the
   * parties serve. Throws if no head is known.
   */
  async await(isWanted: (window: readonly Block[]) => boolean): Promise<Head> {
    const hasCoverTraffic = this.settings.coverSeconds !== undefined;
    const held = (): Head | undefined => (this.held && isWanted(this.held.window) ? this.held : undefined);
    for (let left = this.settings.timeoutMillis; ; left -= STEP_MILLIS) {
      if (hasCoverTraffic && this.held === undefined) {
        // If a poll of the chain head is running, wait for it. Starting a new poll would show the parties that the user
        // has made a request.
        await this.polling;
      } else if (!hasCoverTraffic && held() === undefined && !this.canSkipRunningPoll()) {
        // Poll the chain head now, in case no poll timer is running. Browsers can suspend timers, and this library
        // starts the timer only when built with its local EVM.
        await this.poll();
      }
      const head = hasCoverTraffic ? this.heldIfServed() : (held() ?? this.live.head);
      if (head !== undefined && (isWanted(head.window) || left <= 0)) {
        return head;
      }
      // After a reorg, the parties and the user's light client or execution client may disagree briefly, so retry until
      // the timeout.
      const { failure } = this.live;
      const mayBeTransient =
        (hasCoverTraffic || (failure instanceof MorphogenError && failure.reason === 'PARTIES_DISAGREE')) && left > 0;
      if (head === undefined && !mayBeTransient) {
        throw (
          failure ??
          failed(this.cover ? 'A party has dropped the latest block. Try again.' : 'The provider has no block yet.')
        );
      }
      await sleep(STEP_MILLIS);
    }
  }

  private heldIfServed(): Head | undefined {
    return this.held && this.isServed(this.held.latest) ? this.held : undefined;
  }

  private recordConflict(block: Block, failure: Error): void {
    this.conflict = { block, why: failure.message };
    if (this.live.head !== undefined && isSame(this.live.head.latest, block)) {
      this.live = { partiesNumber: 0, failure };
      this.poller.makeDue();
    }
  }

  private isReorgedOrExpired(block: Block, { latest }: Head): boolean {
    const isOnChain =
      isSame(block, latest) || this.chain.descendsFrom(latest, block) || this.chain.descendsFrom(block, latest);
    return !isOnChain || latest.number - block.number >= STATE_WINDOW_BLOCKS;
  }

  /** Returns whether the chain head is being polled, but the last result is fresh enough to use without waiting. */
  private canSkipRunningPoll(): boolean {
    const { head } = this.live;
    const isRecent = this.clock.now() - this.polledAt < MAX_POLL_AGE_MILLIS;
    return this.polling !== undefined && isRecent && head !== undefined && this.staleness(head) === undefined;
  }

  private staleness(head: Head): string | undefined {
    const { partiesNumber, head: { latest: confirmed } = head } = this.live;
    return this.live.head !== undefined && partiesNumber - confirmed.number >= MAX_LAG
      ? `The source of headers has fallen behind: it is at block ${confirmed.number}, the parties at ${partiesNumber}.`
      : this.freshness.staleness(this.cover?.followed ?? head, this.clock.wallTime());
  }
}
