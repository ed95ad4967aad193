import { asFailure, MorphogenError } from '../../failure.js';
import type { Block } from '../../read/account.js';
import type { ProvenWave, Wave } from '../../read/wave.js';
import { contradicted } from '../../view/headers.js';
import type { Clock } from '../clock.js';
import type { Leaf } from '../evm/leaves.js';
import type { ChainHead } from '../head/chain-head.js';
import { isSame } from '../head/head.js';
import type { Parties } from '../head/parties.js';
import { failed } from '../rpc/rpc-error.js';
import type { BackOff } from './back-off.js';
import { type Burst, outcomeOf } from './burst.js';
import type { CallSize } from './call-size.js';
import { accountOf, slotOf } from './leaf.js';
import type { ListFollower } from './list-follower.js';
import { type Failure, PendingRead } from './pending-read.js';
import type { PublicContracts } from './public-contracts.js';
import type { RememberedReads } from './remembered-reads.js';
import { Schedule } from './schedule.js';
import { type Owed, ScheduledCall } from './scheduled-call.js';
import { hasCode } from './shape.js';
import { SpotChecks } from './spot-checks.js';
import type { StateCache } from './state-cache.js';
import { type TrackKind, TRACKS } from './track.js';
import { WaveFiller } from './wave-filler.js';
import { unproven, wrongSeal } from './wrong-answers.js';

/** Some batches of 1,000. */
const MAX_CALLS = 4096;
const MAX_SILENCE = 60_000;
const MAX_WAIT = 600_000;
/** Calls wait through a back-off up to this length. */
const MAX_AWAITED_BACK_OFF = 8_000;
const MAX_PREFETCHED = 512;

/** Returns whether a failure says that the parties have left a block. Requests for the latest one begin anew then. */
export function hasLeftBlock(error: unknown): boolean {
  return /^(EPOCH_REPLACED|EPOCH_OUTSIDE_WINDOW|PARTIES_DISAGREE)$/.test(asFailure(error).reason);
}

interface Filled {
  readonly wave: Wave;
  readonly spotChecked: ReadonlySet<Leaf>;
}

/** What a stream tells the outside. */
export interface StreamListener {
  wrongAnswer(problem: MorphogenError): void;
  backOffChanged(backOff: BackOff): void;
}

/** Sends the waves that the schedule calls for, and wakes the requests that they serve. Secret. */
export class WaveStream {
  private readonly schedule: Schedule;
  private readonly spotChecks: SpotChecks;
  private readonly reads = new Map<ScheduledCall, PendingRead>();
  private replica = Math.floor(Math.random() * 2 ** 30);
  private cancelTimer = (): void => {};
  /** The tracks that have a wave on its way. */
  private readonly sending = new Set<TrackKind>();
  private hasBurstEnded = false;
  private isClosed = false;
  private answeredAt = -Infinity;

  constructor(
    private readonly parties: Parties,
    private readonly head: ChainHead,
    private readonly lists: ListFollower,
    private readonly contracts: PublicContracts,
    private readonly cache: StateCache,
    private readonly remembered: RememberedReads,
    roundPause: number,
    private readonly clock: Clock,
    private readonly listener: StreamListener,
  ) {
    this.spotChecks = new SpotChecks(cache);
    this.schedule = new Schedule(roundPause, {
      busy: () => this.hold(),
      idle: () => head.release(),
      ended: (burst) => this.ended(burst),
    });
  }

  get isRunning(): boolean {
    return this.schedule.isRunning;
  }

  open(block: Block, namesLatest: boolean, owed: Owed, size: CallSize): PendingRead {
    if (this.schedule.size >= MAX_CALLS) {
      throw failed('Too many reads wait already.');
    }
    const obstacle = this.obstacle();
    if (owed !== 'nothing' && obstacle !== undefined) {
      throw obstacle;
    }
    const read = new PendingRead(new ScheduledCall(block, namesLatest, owed, size, this.clock.now()));
    this.reads.set(read.call, read);
    this.schedule.update(read.call);
    this.advance();
    return read;
  }

  /** Lets a request begin anew at another block. */
  restart(read: PendingRead, block: Block): void {
    read.block = block;
    read.call.block = block;
    read.guesses = [];
    read.failure = undefined;
  }

  close(read: PendingRead): void {
    this.reads.delete(read.call);
    this.schedule.close(read.call);
  }

  /** Takes a request's places away, because its client has left. Its burst keeps the length that it has reached. */
  abandon(read: PendingRead): void {
    read.isAbandoned = true;
    this.close(read);
    read.wake();
  }

  /** Waits until the needed leaves are found, with those guesses that are known by then; else returns why not. */
  async await(
    read: PendingRead,
    needs: readonly Leaf[],
    guesses: readonly Leaf[],
    withProofs: boolean,
  ): Promise<Failure | undefined> {
    if (!read.isAbandoned) {
      await new Promise<void>((wake) => {
        Object.assign(read, { needs, guesses, withProofs, found: new Map(), waitingSince: this.clock.now(), wake });
        this.serve(read);
        this.advance();
      });
    }
    if (read.isAbandoned) {
      throw failed('The client has left.');
    }
    if (read.needs.length > 0) {
      read.needs = [];
      return read.failure;
    }
    for (const leaf of guesses) {
      const value = this.cache.find(read.block, leaf);
      if (value !== undefined) {
        read.found.set(leaf, value);
      }
    }
    return undefined;
  }

  setBackOff(backOff: BackOff): void {
    this.schedule.backOff = backOff;
    this.advance();
  }

  stop(): void {
    this.isClosed = true;
    this.cancelTimer();
    this.serveAll();
  }

  /** Gives the waiting requests what is known, and fails those that have waited too long. */
  serveAll(): void {
    [...this.reads.values()].filter(({ call }) => call.waits).forEach((read) => this.serve(read));
  }

  /** Gives a request what is known of its needs, and tells the schedule whether it still waits. */
  private serve(read: PendingRead): void {
    const now = this.clock.now();
    read.takeFrom(this.cache, now);
    if (read.waits) {
      const isSilent = now > Math.max(read.waitingSince, this.answeredAt) + MAX_SILENCE;
      if (isSilent || now > read.waitingSince + MAX_WAIT) {
        read.fail('wave', failed('The parties have not answered in time.'));
      }
      read.fail('wave', this.obstacle());
    }
    read.call.setWaiting(read.waits, read.waits && read.needsCode(this.cache), this.listedNeeds(read), now);
    this.schedule.update(read.call);
    if (!read.waits) {
      read.wake();
    }
  }

  /** An account whose proof is wanted takes a place for accounts, of which no shape has many. */
  private listedNeeds({ needs, withProofs }: PendingRead): number {
    const isListed = (leaf: Leaf): boolean => this.contracts.isInForce && this.contracts.has(accountOf(leaf));
    return needs.filter((leaf) => isListed(leaf) && (!withProofs || slotOf(leaf))).length;
  }

  /** Returns why no request can wait now, if that is so. */
  private obstacle(): Error | undefined {
    if (this.isClosed) {
      return new MorphogenError('UNAVAILABLE', 'The provider is closed.');
    }
    const left = this.schedule.backOff.until - this.clock.now();
    return left > MAX_AWAITED_BACK_OFF ? wrongSeal(left) : undefined;
  }

  private hold(): void {
    this.head.hold();
    // Now, or the request for a list would show when the next call comes.
    void this.lists.follow(this.head.last);
    void this.contracts.update();
  }

  private ended(burst: Burst): void {
    this.hasBurstEnded = true;
    if (burst.isDamaged) {
      // Only now: within a burst, a change would tell a liar after each wave whether its guess was right.
      this.replica++;
      this.listener.backOffChanged(this.schedule.backOff);
      this.serveAll();
    }
  }

  /** Sends the waves that are due, and sets a timer for the next. */
  private advance(): void {
    this.cancelTimer();
    if (this.isClosed) {
      return;
    }
    let due: number;
    // The end of a burst may be what the other track has waited for.
    do {
      this.hasBurstEnded = false;
      due = Math.min(...TRACKS.map((track) => this.advanceOn(track)));
    } while (this.hasBurstEnded);
    if (due < Infinity) {
      this.cancelTimer = this.clock.after(due - this.clock.now(), () => this.advance());
    }
  }

  /** Sends a track's wave if one is due. Returns when to look again. */
  private advanceOn(track: TrackKind): number {
    const next = this.sending.has(track) ? Infinity : this.schedule.next(track, this.clock.now());
    if (typeof next === 'number') {
      return next;
    }
    this.sending.add(track);
    void (next.lacksList ? this.readList(next) : this.send(next)).finally(() => {
      this.sending.delete(track);
      this.serveAll();
      this.advance();
    });
    return Infinity;
  }

  private async readList(burst: Burst): Promise<void> {
    const wasRead = await this.contracts.readRoots(burst.block);
    burst.gotList(wasRead, this.clock.now());
  }

  private fill(burst: Burst): Filled {
    const filler = new WaveFiller(burst.shape.places, burst.block, this.cache);
    const served = this.readsOf(burst)
      .filter(({ block, failure }) => isSame(block, burst.block) && !failure)
      .sort((one, other) => one.needs.length - other.needs.length);
    served.forEach(({ needs, withProofs }) => filler.offer(needs, withProofs));
    served.forEach(({ guesses }) => filler.offer(guesses));
    // Behind a new call, how many leaves are prefetched would tell how much that call has read.
    if (!hasCode(burst.shape)) {
      filler.offer(this.remembered.newest(MAX_PREFETCHED));
    }
    const spotChecked = this.spotChecks.fill(filler, burst.block, this.remembered.newest(MAX_PREFETCHED));
    return { wave: filler.wave(this.replica), spotChecked };
  }

  private readsOf(burst: Burst): PendingRead[] {
    return [...burst.calls].map((call) => this.reads.get(call)!);
  }

  private async send(burst: Burst): Promise<void> {
    try {
      const filled = this.fill(burst);
      const proven = await this.parties.wave(burst.block, filled.wave);
      // The parties name a block by its hash, and could state another root for it than was vouched for.
      if (!isSame(proven.block, burst.block)) {
        throw contradicted(burst.block.number);
      }
      this.answered(burst, filled, proven);
    } catch (error) {
      const why = asFailure(error);
      if (!hasLeftBlock(why) || !(await this.move(burst, why))) {
        this.refused(burst, why);
      }
    }
  }

  private answered(burst: Burst, { wave, spotChecked }: Filled, proven: ProvenWave): void {
    this.answeredAt = this.clock.now();
    const outcome = outcomeOf(proven);
    burst.returned(outcome, this.answeredAt);
    if (outcome === 'wrong seal') {
      this.fail(burst, wrongSeal());
      this.listener.wrongAnswer(wrongSeal());
    }
    if (outcome === 'unproven') {
      this.listener.wrongAnswer(unproven());
    }
    if (!burst.isDamaged) {
      if (this.spotChecks.findsFault(wave, proven)) {
        this.lists.distrust();
      }
      this.cache.add(wave, proven, spotChecked);
    }
  }

  /** Repeats a burst at the latest block, because its own is gone. Returns false if it may not. */
  private async move(burst: Burst, why: MorphogenError): Promise<boolean> {
    await this.head.poll();
    const target = this.head.replacementOf(burst.block);
    if (target === undefined || !burst.mayMoveTo(target.latest)) {
      return false;
    }
    // First: a party that delayed a list while the burst went on would see by its growth whether a call was still open.
    await this.lists.follow(target.latest);
    this.head.hold(target);
    burst.moveTo(target.latest, this.clock.now());
    this.schedule.moveLatest(target.latest);
    this.fail(burst, why);
    [...this.reads.values()]
      .filter(({ block, call }) => !isSame(block, call.block))
      .forEach((read) => read.fail('wave', why));
    return true;
  }

  private refused(burst: Burst, why: MorphogenError): void {
    burst.returned('refused', this.clock.now());
    if (burst.hasGivenUp) {
      // A reason that is retried in silence would show a party whether a call still waited.
      this.fail(burst, hasLeftBlock(why) ? new MorphogenError('UNAVAILABLE', why.message) : why);
    }
  }

  /** Fails all calls of a burst alike, as soon as they need a lookup. */
  private fail(burst: Burst, why: Error): void {
    this.readsOf(burst).forEach((read) => read.fail('wave', why));
  }
}
