import { asFailure, MorphogenError } from '../../failure.js';
import type { Block } from '../../read/account.js';
import type { WaveShape } from '../../read/wave.js';
import type { Clock } from '../clock.js';
import type { ChainHead } from '../head/chain-head.js';
import { COVER_TICKS } from '../head/freshness.js';
import { type Head, isSame } from '../head/head.js';
import { failed } from '../rpc/rpc-error.js';
import { outcomeOf } from './burst.js';
import type { ListFollower } from './list-follower.js';
import type { PendingRead } from './pending-read.js';
import type { PublicContracts } from './public-contracts.js';
import type { StateCache } from './state-cache.js';
import { MAX_SILENCE, MAX_WAIT, NOT_IN_TIME, WaveStream } from './wave-stream.js';
import type { Filled, Waves } from './waves.js';
import { unproven, wrongSeal } from './wrong-answers.js';

const SHAPE: WaveShape = { accounts: 8, slots: 16, codes: 2 };
/** A wave is filled so long before it leaves, since filling takes longer for a busy wallet. */
const LEAD = 200;
/** More would only make a slow line slower. */
const MAX_IN_FLIGHT = 4;
const MAX_SILENT_TICKS = 16;
const MAX_TICKS_OF_A_CALL = 128;

/**
 * Cover traffic: one wave of one shape at each tick. Its time, block and replica follow from the clock and the parties'
 * views. Neither a request nor an answer changes them, so a liar learns nothing from a wrong seal, and there is no
 * back-off. Times are in milliseconds. Secret.
 */
export class CoverStream extends WaveStream {
  /** The time limit of a call ends its attempts. */
  readonly maxAttempts = Infinity;
  /** The newest head whose lists and blocks have been asked for. */
  private followed: Head | undefined;
  private held: Head | undefined;
  private heldTicks = 0;
  private rootsReadAt: Block | undefined;
  private isFollowing = false;
  private isReadingContracts = false;
  private readonly unanswered = new Set<Filled>();
  private flights = 0;
  private answeredAt = -Infinity;
  private fault = '';
  private replica = Math.floor(Math.random() * 2 ** 30);

  /** @param report hears what the user should know of the waves */
  constructor(
    private readonly waves: Waves,
    private readonly head: ChainHead,
    private readonly lists: ListFollower,
    private readonly contracts: PublicContracts,
    cache: StateCache,
    private readonly tick: number,
    clock: Clock,
    private readonly report: (problem: MorphogenError) => void,
  ) {
    super(cache, clock);
  }

  get isRunning(): boolean {
    return this.flights > 0;
  }

  /** Carries what is known to a new head, which waves may name from then on. So no tick waits for a list. */
  async follow(newest: Head | undefined): Promise<void> {
    if (newest === undefined || this.isFollowing) {
      return;
    }
    this.isFollowing = true;
    await this.lists.follow(newest.latest).finally(() => (this.isFollowing = false));
    const isFirst = this.followed === undefined;
    this.followed = newest;
    if (isFirst && !this.isClosed) {
      this.fillFor(this.clock.now() + LEAD);
    }
  }

  /** Reads what is due of the public contracts, and their storage roots at each block that waves name. */
  async readPublicContracts(): Promise<void> {
    if (this.isReadingContracts) {
      return;
    }
    this.isReadingContracts = true;
    try {
      await this.contracts.update();
      const { last } = this.head;
      // Where no list has carried them, all their warm-ups would run again.
      if (last && this.cache.publicLeaves(last) && last.hash !== this.rootsReadAt?.hash && this.contracts.isInForce) {
        this.rootsReadAt = last;
        await this.contracts.readRoots(last);
      }
    } finally {
      this.isReadingContracts = false;
    }
  }

  /** Requests fetch nothing. */
  async prepare(): Promise<void> {}

  protected obstacle(read: PendingRead, now: number): Error | undefined {
    if (now > Math.max(read.openedAt, this.answeredAt) + Math.max(MAX_SILENCE, MAX_SILENT_TICKS * this.tick)) {
      return failed(`${NOT_IN_TIME} ${this.fault}`.trim());
    }
    const limit = Math.max(MAX_WAIT, MAX_TICKS_OF_A_CALL * this.tick);
    if (now > read.openedAt + limit) {
      return failed(
        `The call has not ended within ${limit / 1000} s. With coverSeconds, a tick reads ${SHAPE.accounts} accounts and ` +
          `${SHAPE.slots} slots: ask for less at a time. With a source of headers, trustChangeLists keeps what was read ` +
          'when the latest block moves.',
      );
    }
    const { latest } = this.held!;
    if (isSame(read.block, latest)) {
      return undefined;
    }
    if (read.call.namesLatest) {
      return new MorphogenError('EPOCH_REPLACED', 'The latest block has moved.');
    }
    return this.unansweredAt(read.block).length > 0
      ? undefined
      : failed(
          `With coverSeconds, state is looked up only at the latest block, ${latest.number}. What this call needs of ` +
            `block ${read.block.number} is not at hand: ask for "latest".`,
        );
  }

  protected update(read: PendingRead, now: number): void {
    read.call.setWaiting(read.waits, false, 0, now);
  }

  /** Fills the wave of a tick, and sets the timer that sends it. */
  private fillFor(due: number): void {
    const filled = this.fill();
    this.at(due, () => {
      const late = Math.max(0, this.clock.now() - due);
      // Ticks that this page has slept through are not made up for.
      const next = due + this.tick * (1 + Math.floor(late / this.tick));
      this.at(next - LEAD, () => this.fillFor(next));
      void this.send(filled, performance.now() - late);
    });
  }

  private at(due: number, task: () => void): void {
    this.cancelTimer = this.clock.after(due - this.clock.now(), task);
  }

  private fill(): Filled {
    const block = this.blockOfThisTick();
    this.cache.addBlock(block);
    const asked = this.unansweredAt(block).flatMap(({ leaves, spotChecked }) =>
      leaves.filter((leaf) => !spotChecked.has(leaf)),
    );
    const filled = this.waves.fill(
      this.waves.filler(SHAPE, block, new Set(asked)),
      // A call that is about to begin anew at this block will mostly need the same leaves.
      [...this.reads.values()].filter((read) => read.call.namesLatest || isSame(read.block, block)),
      true,
      // In turn, so that a damaged replica is left without any reaction to its answers.
      this.replica++,
    );
    this.unanswered.add(filled);
    this.serveAll();
    return filled;
  }

  private blockOfThisTick(): Block {
    const newest = this.followed!;
    if (this.held === undefined || this.heldTicks === COVER_TICKS || !this.head.mayStay(this.held, newest)) {
      this.held = newest;
      this.heldTicks = 0;
      this.head.hold(newest);
    }
    this.heldTicks++;
    return this.held.latest;
  }

  private unansweredAt(block: Block): Filled[] {
    return [...this.unanswered].filter((wave) => isSame(wave.block, block));
  }

  private async send(filled: Filled, begin: number): Promise<void> {
    if (this.flights < MAX_IN_FLIGHT) {
      await this.fly(filled, begin);
    } else {
      this.note(
        new MorphogenError(
          'UNAVAILABLE',
          `A tick has passed without a wave, since ${MAX_IN_FLIGHT} were on their way: a party does not answer, or the ` +
            'line is too slow for coverSeconds.',
        ),
      );
    }
    // Later waves may take the leaves that this one has not proved.
    this.unanswered.delete(filled);
    this.serveAll();
  }

  private async fly(filled: Filled, begin: number): Promise<void> {
    this.flights++;
    try {
      const proven = await this.waves.send(filled.block, { ...filled.wave, begin });
      const outcome = outcomeOf(proven);
      if (outcome === 'wrong seal' || outcome === 'unproven') {
        this.note(outcome === 'unproven' ? unproven() : wrongSeal());
      }
      if (proven.isIntact) {
        this.answeredAt = this.clock.now();
        // If only a right seal brought a forgotten block back, later requests for lists would show that.
        if (this.cache.has(filled.block.hash)) {
          this.waves.keep(filled, proven);
        }
      }
    } catch (error) {
      const { reason, message } = asFailure(error);
      this.note(new MorphogenError(reason, `A wave has got no answer. ${message}`));
    } finally {
      this.flights--;
    }
  }

  private note(problem: MorphogenError): void {
    this.fault = problem.message;
    if (!this.isClosed) {
      this.report(problem);
    }
  }
}
