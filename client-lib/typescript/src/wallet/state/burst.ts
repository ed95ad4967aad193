import type { Block } from '../../read/account.js';
import type { WaveShape } from '../../read/wave.js';

/** What the schedule knows of a wallet's call. */
export class Call {
  isOpen = true;
  waits = false;
  needsCode = false;

  /**
   * @param owesBurst whether it is new or lacks code, and has not had a burst with code for that
   * @param since since when it wants a burst
   */
  constructor(
    public block: Block,
    public owesBurst: boolean,
    readonly dataBytes: number,
    public since: number,
  ) {}

  get wantsBurst(): boolean {
    return this.waits || this.owesBurst;
  }

  /** Says whether it waits for a lookup, and whether for one of code. */
  setWaiting(forLookup: boolean, forCode: boolean, now: number): void {
    this.since = this.wantsBurst ? this.since : now;
    this.waits = forLookup;
    this.needsCode = forCode;
  }
}

/** What came of a wave; `unproven`: a proof has failed under right seals. */
export type Outcome = 'answered' | 'unproven' | 'wrong seal' | 'refused';

const LENGTHS = [1, 2, 4, 8, 12, 16, 24, 32, 48, 64];
const LONGEST = 64;
const MAX_REFUSALS = 3;
const AFTER_REFUSAL = 250;
const MAX_MOVES = 2;
const MAX_IDLE_GAPS = 8;

export function isSame(one: Block, other: Block): boolean {
  return one.hash === other.hash && one.stateRoot === other.stateRoot && one.number === other.number;
}

/** A run of waves of one shape at one block. Nothing makes it end before the length that it has reached. */
export class Burst {
  readonly shape: WaveShape;
  /** Its open calls, oldest first. */
  readonly calls = new Set<Call>();
  /** When the next wave leaves. */
  due = 0;
  isDamaged = false;
  private readonly leastLength: number;
  /** The time between two waves, in which calls run ahead. */
  private readonly gap: number;
  private length = 0;
  private reserved = 0;
  private sent = 0;
  private idleGaps = 0;
  private refusals = 0;
  private moves = 0;
  private mayGrow = true;

  constructor(
    public block: Block,
    private readonly isLarge: boolean,
    hasCode: boolean,
    roundPause: number,
  ) {
    const [accounts, slots, codes] = isLarge ? [16, 32, hasCode ? 8 : 0] : hasCode ? [4, 4, 1] : [8, 8, 0];
    this.shape = { accounts, slots, codes };
    this.leastLength = !hasCode ? 1 : isLarge ? 4 : 8;
    this.gap = (!isLarge ? 2 : hasCode ? 12 : 6) * roundPause;
  }

  /** Whether the parties have refused a wave so often that its calls fail. The remaining waves are tried once each. */
  get hasGivenUp(): boolean {
    return this.refusals >= MAX_REFUSALS;
  }

  private get canGrow(): boolean {
    return this.mayGrow && this.length < LONGEST;
  }

  serves(call: Call): boolean {
    return !call.waits || (isSame(call.block, this.block) && (this.shape.codes > 0 || !call.needsCode));
  }

  hasRoom(areMany: boolean, areNew: boolean): boolean {
    const fit = (!areMany || this.isLarge) && (!areNew || this.shape.codes > 0);
    return this.mayGrow && fit && Math.max(this.sent + 1, this.reserved + (areNew ? this.leastLength : 1)) <= LONGEST;
  }

  /**
   * Takes calls in. Each time adds the waves that they would get alone, so the length does not show how early the calls
   * before them were answered.
   */
  add(more: readonly Call[], areNew: boolean): void {
    more.forEach((call) => this.calls.add(call));
    this.reserved += areNew ? this.leastLength : 1;
    this.length = Math.max(
      this.length,
      LENGTHS.find((length) => length >= this.reserved)!,
    );
  }

  /** Returns whether another wave follows; grows if something waits. */
  goesOn(): boolean {
    if (this.sent === this.length && this.canGrow && [...this.calls].some(({ waits }) => waits)) {
      this.reserved = this.length = LENGTHS.find((length) => length > this.length)!;
    }
    return this.sent < this.length;
  }

  /** At its end, waits for a further gap if a call still runs and may lack more. */
  lingers(): boolean {
    this.due += this.gap;
    return this.canGrow && this.calls.size > 0 && ++this.idleGaps <= MAX_IDLE_GAPS;
  }

  /** Notes what came of a wave. One that was refused is repeated, whatever it had in it. */
  returned(outcome: Outcome, now: number): void {
    this.refusals = outcome === 'refused' || this.hasGivenUp ? this.refusals + 1 : 0;
    const isRepeated = outcome === 'refused' && !this.hasGivenUp;
    this.sent += isRepeated ? 0 : 1;
    this.mayGrow &&= isRepeated || outcome === 'answered';
    this.isDamaged ||= outcome === 'wrong seal';
    this.idleGaps = 0;
    this.due = now + (isRepeated ? AFTER_REFUSAL : this.gap);
  }

  /** Begins anew at another block, because the parties have left its own; false if it has done that too often. */
  moveTo(other: Block, now: number): boolean {
    if (isSame(other, this.block) || ++this.moves > MAX_MOVES) {
      return false;
    }
    this.block = other;
    this.sent = 0;
    this.due = now + AFTER_REFUSAL;
    return true;
  }
}
