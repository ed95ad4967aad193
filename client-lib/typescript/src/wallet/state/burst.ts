import type { Block } from '../../read/account.js';
import type { ProvenWave } from '../../read/wave.js';
import { isSame } from '../head/head.js';
import { type Demand, needPortfolioWave, wavesIn } from './demand.js';
import { FollowUp } from './follow-up.js';
import type { ScheduledCall } from './scheduled-call.js';
import { covers, hasCode, isSmall, PORTFOLIO, type Shape, SMALL } from './shape.js';

const MAX_REFUSALS = 3;
const RETRY_DELAY_MILLIS = 250;
const MAX_MOVES = 2;
const MAX_IDLE_GAPS = 8;
const MAX_HEAD_START_GAPS = 80;

/**
 * The result of one wave (batch of PIR lookups). `unproven`: a Merkle proof failed although the answers passed their
 * checksums. `wrong seal`: a checksum failed.
 */
export type Outcome = 'answered' | 'unproven' | 'wrong seal' | 'refused';

/** The life-cycle stage of a burst (series of PIR batches). */
type Phase =
  /** The next batch of PIR lookups is postponed while RPC calls execute in the EVM to find the slots they need. */
  | 'head start'
  /** Batches of PIR lookups are being sent, with a fixed pause between them. */
  | 'sending'
  /** All planned PIR lookups are sent, but an RPC call that is still executing in the EVM may need more. */
  | 'lingering'
  /** This series of PIR batches is over; further lookups need a new one. */
  | 'ended';

export function outcomeOf({ isIntact, failures }: ProvenWave): Outcome {
  if (!isIntact) {
    return 'wrong seal';
  }
  return [...failures.values()].some(({ reason }) => reason === 'PROOF_INVALID') ? 'unproven' : 'answered';
}

/**
 * A burst is a series of equally sized waves (padded batches of PIR lookups) at one block. The planned number of waves
 * can grow but never shrinks, so the servers cannot tell when the user's RPC calls were answered.
 */
export class Burst {
  /** The unfinished RPC calls whose state this series of PIR batches fetches, oldest first. */
  readonly calls = new Set<ScheduledCall>();
  /** The time at which the next batch of PIR lookups is due, in milliseconds. */
  due = 0;
  sent = 0;
  phase: Phase = 'sending';
  /**
   * Whether the wallet must load the storage roots of well-known contracts, such as popular tokens, before the next PIR
   * batch. The batch's storage proofs are verified against these roots.
   */
  needsStorageRoots: boolean;
  /**
   * The time at which this series of PIR batches began, or last grew after sending all that were planned. An RPC call
   * opened since then may be the wallet's reaction to an answer, whose time the padding is still hiding.
   */
  paddingSince: number;
  private readonly maxLength: number;
  private readonly gap: number;
  /**
   * The ways in which PIR batches have failed so far. After any failure, only the batches already planned are sent:
   * extra ones would tell a malicious server that an RPC call still lacks state.
   */
  private readonly faults = new Set<Outcome>();
  private followUp: FollowUp | undefined;
  private length = 0;
  private reserved = 0;
  private headStartGaps = 0;
  private idleGaps = 0;
  private consecutiveRefusals = 0;
  private moves = 0;

  constructor(
    public block: Block,
    readonly shape: Shape,
    maxLength: number,
    roundPause: number,
    now: number,
  ) {
    this.paddingSince = now;
    this.maxLength = Math.min(maxLength, shape.lengths.at(-1)!);
    this.needsStorageRoots = shape === PORTFOLIO;
    this.gap = shape.gap * roundPause;
  }

  /** The size of the next batch of PIR lookups. */
  get nextShape(): Shape {
    return this.followUp?.isDue ? SMALL : this.shape;
  }

  /** The RPC calls whose state the next batch of PIR lookups may fetch, oldest first. */
  get nextCalls(): ScheduledCall[] {
    const postponed = this.followUp?.postponed(this.calls) ?? [];
    return [...this.calls].filter((call) => !postponed.includes(call));
  }

  get hasWrongSeal(): boolean {
    return this.faults.has('wrong seal');
  }

  /**
   * Whether a batch of PIR lookups has used up its retries, which fails the RPC calls waiting for it. The remaining
   * planned batches are still sent, once each, as padding.
   */
  get hasExhaustedRetries(): boolean {
    return this.faults.has('refused');
  }

  private get canGrow(): boolean {
    return this.faults.size === 0 && this.length < this.maxLength;
  }

  private get hasExecutingCall(): boolean {
    return [...this.calls].some(({ isExecuting }) => isExecuting);
  }

  /** Whether more PIR batches of the current size would suit the RPC calls that still lack state. */
  private get hasMatchingDemand(): boolean {
    const calls = [...this.calls];
    const areMany = needPortfolioWave(calls);
    return this.shape === PORTFOLIO ? areMany : calls.some((call) => (areMany ? call.needsCode : call.isWaiting));
  }

  /**
   * Returns whether an RPC call can stay in this series of PIR batches. A call must leave if it waits for state at
   * another block, or for bytecode that the batches have no room for. Exception: if the batches hold 256 slots each
   * (`PORTFOLIO`), a call that lacks bytecode stays to fetch its slots first.
   */
  canServe({ isWaiting, block, needsCode }: ScheduledCall): boolean {
    return !isWaiting || (isSame(block, this.block) && (hasCode(this.shape) || this.shape === PORTFOLIO || !needsCode));
  }

  hasRoom(demand: Demand): boolean {
    const { followUp } = this;
    // A large request waits for the follow-up. In spare places it would get further the sooner it came, and so need
    // fewer waves of its own.
    if (followUp && (demand.hasFollowUp || !isSmall(demand.shape))) {
      return false;
    }
    const reserved = followUp ? this.length + followUp.deferredWaves : this.reserved;
    const fitsLength = Math.max(this.sent + 1, reserved + wavesIn(this.shape, demand)) <= this.maxLength;
    return this.faults.size === 0 && covers(this.shape, demand.shape) && fitsLength;
  }

  /**
   * Adds RPC calls to this series of PIR batches. Reserves extra batches for the new calls even if the planned batches
   * have spare room. The servers thus cannot infer from the batch count how soon earlier calls were answered.
   */
  add(more: readonly ScheduledCall[], demand: Demand): void {
    more.forEach((call) => this.calls.add(call));
    if (this.followUp) {
      this.followUp.deferredWaves += wavesIn(this.shape, demand);
    } else {
      this.reserve(wavesIn(this.shape, demand));
      this.followUp = demand.hasFollowUp ? new FollowUp(more) : undefined;
    }
  }

  private reserve(waves: number): void {
    this.reserved = Math.min(this.reserved + waves, this.maxLength);
    const padded = this.shape.lengths.find((length) => length >= this.reserved)!;
    this.length = Math.max(this.length, padded);
  }

  /**
   * Decides whether to send another batch of PIR lookups, wait for EVM execution, or end. If RPC calls still lack state
   * after the last planned batch, raises the planned batch count by one step of a fixed scale (1, 2, 4, ...).
   */
  advance(now: number): void {
    const { followUp } = this;
    if (this.sent === this.length && followUp && (followUp.isDue || followUp.suffices)) {
      this.lingerOrFollowUp(followUp);
      return;
    }
    if (this.sent === this.length && this.canGrow && this.hasMatchingDemand) {
      this.length = this.shape.lengths.find((length) => length > this.length)!;
      this.reserved = this.length;
      this.paddingSince = now;
    } else if (this.sent === this.length && followUp) {
      // The RPC calls go on in another burst, and get their follow-up there.
      this.endFollowUp(followUp);
    }
    if (this.sent < this.length) {
      this.phase = 'sending';
    } else {
      this.lingerOrEnd();
    }
  }

  /**
   * Records that the wallet has the storage roots of the well-known contracts, such as popular tokens.
   *
   * @param wasFetched whether the roots had to be downloaded. After a download, the next PIR batch is delayed while RPC
   *   calls re-execute with the downloaded state
   */
  recordStorageRoots(wasFetched: boolean, now: number): void {
    this.needsStorageRoots = false;
    if (wasFetched) {
      this.phase = 'head start';
      this.headStartGaps = MAX_HEAD_START_GAPS;
      this.due = now + this.gap;
    }
  }

  /**
   * Keeps postponing the next PIR batch while RPC calls execute in the EVM to find the slots they need. This head start
   * ends once no call is executing, or at a time limit.
   */
  advanceHeadStart(): void {
    if (this.phase !== 'head start') {
      return;
    }
    if (this.headStartGaps > 0 && this.hasExecutingCall) {
      this.headStartGaps--;
      this.due += this.gap;
    } else {
      this.phase = 'sending';
    }
  }

  /**
   * Runs after the last planned PIR batch. Ends this series of batches, or postpones the end by `gap` milliseconds
   * because an RPC call is still executing in the EVM and may need more state.
   */
  private lingerOrEnd(): void {
    this.due += this.gap;
    this.idleGaps++;
    this.phase = this.canGrow && this.hasExecutingCall && this.idleGaps <= MAX_IDLE_GAPS ? 'lingering' : 'ended';
  }

  /** Makes the follow-up wave due once its RPC calls have run again in the EVM, or at a time limit. */
  private lingerOrFollowUp(followUp: FollowUp): void {
    followUp.isDue ||= !followUp.hasExecutingCall || this.idleGaps >= MAX_HEAD_START_GAPS;
    this.phase = followUp.isDue ? 'sending' : 'lingering';
    if (!followUp.isDue) {
      this.due += this.gap;
      this.idleGaps++;
    }
  }

  private endFollowUp({ deferredWaves }: FollowUp): void {
    this.followUp = undefined;
    this.reserved = this.length;
    this.reserve(deferredWaves);
  }

  /**
   * Records the result of a batch of PIR lookups and schedules the next. A batch that a server refused is retried even
   * if it held only dummy lookups, so that a retry does not reveal which batches are real.
   */
  recordOutcome(outcome: Outcome, now: number): void {
    this.idleGaps = 0;
    if (outcome === 'refused' && !this.hasExhaustedRetries) {
      this.consecutiveRefusals++;
      if (this.consecutiveRefusals < MAX_REFUSALS) {
        this.due = now + RETRY_DELAY_MILLIS;
        return;
      }
    }
    if (outcome !== 'answered') {
      this.faults.add(outcome);
    }
    this.consecutiveRefusals = 0;
    if (this.followUp?.isDue) {
      this.endFollowUp(this.followUp);
    } else {
      this.sent++;
    }
    this.due = now + this.gap;
  }

  mayMoveTo(other: Block): boolean {
    return !isSame(other, this.block) && this.moves < MAX_MOVES;
  }

  /**
   * Restarts this series of PIR batches at block `other`, because the servers no longer serve the original block. The
   * planned number of batches stays the same.
   */
  moveTo(other: Block, now: number): void {
    this.moves++;
    this.block = other;
    this.needsStorageRoots = this.shape === PORTFOLIO;
    this.sent = 0;
    this.calls.forEach((call) => (call.rounds = 0));
    if (this.followUp) {
      this.followUp.isDue = false;
    }
    this.due = now + RETRY_DELAY_MILLIS;
    [...this.calls].filter(({ followsLatest }) => followsLatest).forEach((call) => (call.block = other));
  }
}
