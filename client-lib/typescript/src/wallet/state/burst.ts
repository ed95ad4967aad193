import type { Block } from '../../read/account.js';
import type { ProvenWave } from '../../read/wave.js';
import { isSame } from '../head/head.js';
import { type Demand, needPortfolioWave, wavesIn } from './demand.js';
import type { ScheduledCall } from './scheduled-call.js';
import { covers, hasCode, PORTFOLIO, type Shape } from './shape.js';

const MAX_REFUSALS = 3;
const RETRY_DELAY_MILLIS = 250;
const MAX_MOVES = 2;
const MAX_IDLE_GAPS = 8;
const MAX_HEAD_START_GAPS = 80;

/**
 * The result of one wave (batch of PIR lookups). `unproven`: a Merkle proof failed although all seals (row checksums)
 * were correct.
 */
export type Outcome = 'answered' | 'unproven' | 'wrong seal' | 'refused';

/** The stage of a burst of PIR lookups in its life cycle. */
type Phase =
  /** The next wave of PIR lookups is postponed while calls execute in the EVM to find the slots they need. */
  | 'head start'
  /** Waves of PIR lookups are sent at a fixed interval. */
  | 'sending'
  /** All planned PIR lookups are sent, but a call that is still executing may need more. */
  | 'lingering'
  /** The burst sends no more PIR lookups. */
  | 'ended';

export function outcomeOf({ isIntact, failures }: ProvenWave): Outcome {
  if (!isIntact) {
    return 'wrong seal';
  }
  return [...failures.values()].some(({ reason }) => reason === 'PROOF_INVALID') ? 'unproven' : 'answered';
}

/**
 * A sequence of equally sized waves (padded batches of PIR lookups) at one block. The planned number of waves can grow
 * but never shrinks, so the servers cannot tell when the calls were answered.
 */
export class Burst {
  /** The unfinished RPC calls that this burst of lookups serves, oldest first. */
  readonly calls = new Set<ScheduledCall>();
  /** The time at which the next wave of PIR lookups is due, in milliseconds. */
  due = 0;
  sent = 0;
  phase: Phase = 'sending';
  /** Whether the public contracts' storage roots at this block must be loaded before the next wave of PIR lookups. */
  needsStorageRoots: boolean;
  private readonly maxLength: number;
  private readonly gap: number;
  /**
   * The failures so far. After any failure the burst gets no extra waves of lookups: they would tell a malicious server
   * that a call is still waiting.
   */
  private readonly faults = new Set<Outcome>();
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
  ) {
    this.maxLength = Math.min(maxLength, shape.lengths.at(-1)!);
    this.needsStorageRoots = shape === PORTFOLIO;
    this.gap = shape.gap * roundPause;
  }

  get hasWrongSeal(): boolean {
    return this.faults.has('wrong seal');
  }

  /**
   * Whether a wave of PIR lookups has used up its retries, which fails the burst's calls. The remaining waves are still
   * sent, without retries.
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

  /** Whether calls are waiting for lookups that suit this burst's batch size, and so justify extending it. */
  private get hasMatchingDemand(): boolean {
    const calls = [...this.calls];
    const areMany = needPortfolioWave(calls);
    return this.shape === PORTFOLIO ? areMany : calls.some((call) => (areMany ? call.needsCode : call.isWaiting));
  }

  /**
   * Returns whether a call can stay in this burst: it needs no lookup, or needs one at this block that the burst can
   * make. Portfolio bursts (bulk slot reads) fetch no code, but keep a call that needs code in order to fetch its
   * slots.
   */
  canServe({ isWaiting, block, needsCode }: ScheduledCall): boolean {
    return !isWaiting || (isSame(block, this.block) && (hasCode(this.shape) || this.shape === PORTFOLIO || !needsCode));
  }

  hasRoom(demand: Demand): boolean {
    const fitsLength = Math.max(this.sent + 1, this.reserved + wavesIn(this.shape, demand)) <= this.maxLength;
    return this.faults.size === 0 && covers(this.shape, demand.shape) && fitsLength;
  }

  /**
   * Adds calls to the burst, and reserves as many more waves of lookups as they would get on their own. The burst's
   * length therefore does not reveal how soon earlier calls were answered.
   */
  add(more: readonly ScheduledCall[], demand: Demand): void {
    more.forEach((call) => this.calls.add(call));
    this.reserved += wavesIn(this.shape, demand);
    const padded = this.shape.lengths.find((length) => length >= this.reserved)!;
    this.length = Math.max(this.length, padded);
  }

  /**
   * Decides whether the burst sends another wave of lookups, lingers or ends, and sets the phase accordingly. If all
   * planned waves are sent and calls still wait, the burst first grows to the next allowed length.
   */
  advance(): void {
    if (this.sent === this.length && this.canGrow && this.hasMatchingDemand) {
      this.length = this.shape.lengths.find((length) => length > this.length)!;
      this.reserved = this.length;
    }
    if (this.sent < this.length) {
      this.phase = 'sending';
    } else {
      this.lingerOrEnd();
    }
  }

  /**
   * Records that the public contracts' storage roots were loaded.
   *
   * @param wasFetched whether that took a fetch. If so, the next wave of lookups is delayed while calls re-execute with
   *   the new data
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
   * In the head start phase, postpones the next wave of lookups by one interval if a call is still executing in the
   * EVM. Ends that phase once none is, or at the time limit.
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
   * After the last wave of lookups, waits one more interval if an executing call may need more state; else ends the
   * burst.
   */
  private lingerOrEnd(): void {
    this.due += this.gap;
    this.idleGaps++;
    this.phase = this.canGrow && this.hasExecutingCall && this.idleGaps <= MAX_IDLE_GAPS ? 'lingering' : 'ended';
  }

  /**
   * Records the result of a wave of PIR lookups and schedules the next. A refused wave is retried even if it held only
   * dummy lookups, so retries reveal nothing.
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
    this.sent++;
    this.due = now + this.gap;
  }

  mayMoveTo(other: Block): boolean {
    return !isSame(other, this.block) && this.moves < MAX_MOVES;
  }

  /**
   * Restarts the burst at another block, with the same planned length, because the PIR servers no longer serve its
   * block.
   */
  moveTo(other: Block, now: number): void {
    this.moves++;
    this.block = other;
    this.needsStorageRoots = this.shape === PORTFOLIO;
    this.sent = 0;
    this.due = now + RETRY_DELAY_MILLIS;
    [...this.calls].filter(({ followsLatest }) => followsLatest).forEach((call) => (call.block = other));
  }
}
