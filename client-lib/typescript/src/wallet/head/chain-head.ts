import { MorphogenError } from '../../failure.js';
import type { Block } from '../../read/account.js';
import type { HeaderChain } from '../blocks/header-chain.js';
import { type Clock, sleep } from '../clock.js';
import { failed } from '../rpc/rpc-error.js';
import { type ChosenBlock, requireFresh } from './chosen-block.js';
import { Freshness, MAX_LAG } from './freshness.js';
import type { Head } from './head.js';
import { HeadPoller, type PollResult } from './head-poller.js';
import type { HeaderTrust } from './header-trust.js';
import type { Parties } from './parties.js';

const STEP_MILLIS = 250;

export interface HeadSettings {
  /** The age from which the latest block is refused; 0 for none. */
  readonly maxAgeSeconds?: number | undefined;
  /** How long a request waits for what may be there soon. */
  readonly timeoutMillis: number;
}

/**
 * The one latest block: the newest that both parties have and the source of headers vouches for. While a burst holds it,
 * it stands still, and no request for it waits for anything that a party controls: else the block or the length of the
 * next burst would tell in which wave a call has ended.
 */
export class ChainHead {
  private readonly poller: HeadPoller;
  private readonly freshness: Freshness;
  private live: PollResult = { partiesNumber: 0 };
  private lastGood: Head | undefined;
  private held: Head | undefined;
  private polling: Promise<void> | undefined;

  constructor(
    parties: Parties,
    trust: HeaderTrust,
    chain: HeaderChain,
    private readonly settings: HeadSettings,
    private readonly clock: Clock,
  ) {
    this.freshness = new Freshness(trust, settings.maxAgeSeconds);
    this.poller = new HeadPoller(parties, trust, chain, clock);
  }

  /** The head as it would be if nothing held it. */
  get unheld(): Head | undefined {
    return this.live.head;
  }

  /** The latest block as far as there is one, however old. */
  get last(): Block | undefined {
    return (this.held ?? this.live.head)?.latest;
  }

  /** Looks for a new block. Call it on a clock, so that its requests tell nobody what the user does. Never fails. */
  poll(): Promise<void> {
    this.polling ??= this.poller.poll().then((result) => {
      this.polling = undefined;
      this.live = result ?? this.live;
      this.lastGood = this.live.head ?? this.lastGood;
    });
    return this.polling;
  }

  /** Lets the latest block stand still. A party cannot get around that by hiding its view just now. */
  hold(head: Head | undefined = this.lastGood): void {
    this.held = head;
  }

  release(): void {
    this.held = undefined;
  }

  /** Returns the latest block. Fails with the reason if there is none, or if it is too old to be called so. */
  async latest(): Promise<Block> {
    const latest = await this.latestToRead();
    requireFresh(latest);
    return latest.block;
  }

  /** Like `latest`, but returns a stale block while a burst holds it. */
  async latestToRead(): Promise<ChosenBlock> {
    const head = await this.await(() => true);
    const why = this.staleness(head);
    const latest = { block: head.latest, staleness: why && [why, this.live.failure?.message].join(' ').trim() };
    if (this.held === undefined) {
      requireFresh(latest);
    }
    return latest;
  }

  /** Returns the head once its window satisfies a condition, or the timeout is over. Fails if there is none. */
  async await(isWanted: (window: readonly Block[]) => boolean): Promise<Head> {
    const held = (): Head | undefined => (this.held && isWanted(this.held.window) ? this.held : undefined);
    for (let left = this.settings.timeoutMillis; ; left -= STEP_MILLIS) {
      if (held() === undefined && !this.isPollingBesideFreshHead()) {
        // A page's timers may sleep, and a provider without the EVM has none.
        await this.poll();
      }
      const head = held() ?? this.live.head;
      if (head !== undefined && (isWanted(head.window) || left <= 0)) {
        return head;
      }
      // After a reorg, the parties and the source of headers need a moment to agree.
      const { failure } = this.live;
      const mayPass = failure instanceof MorphogenError && failure.reason === 'PARTIES_DISAGREE' && left > 0;
      if (head === undefined && !mayPass) {
        throw failure ?? failed('The provider has no block yet.');
      }
      await sleep(STEP_MILLIS);
    }
  }

  /** A poll may wait long for a peer, which need not hold up requests. */
  private isPollingBesideFreshHead(): boolean {
    return this.polling !== undefined && this.live.head !== undefined && this.staleness(this.live.head) === undefined;
  }

  private staleness(head: Head): string | undefined {
    const { partiesNumber, head: { latest: vouched } = head } = this.live;
    return this.live.head !== undefined && partiesNumber - vouched.number >= MAX_LAG
      ? `The source of headers has fallen behind: it is at block ${vouched.number}, the parties at ${partiesNumber}.`
      : this.freshness.staleness(head, this.clock.wallTime());
  }
}
