import { failed } from '../rpc/rpc-error.js';

/**
 * The work of one attempt, in plain instructions. One run never reaches it, since its gas ends first; it bounds the
 * methods that run a message many times.
 */
const MAX_INSTRUCTIONS = 1_000_000_000;
/** The clock is read so seldom. */
const INSTRUCTIONS_OF_A_CHECK = 4096;

/** A precompile cannot be interrupted. This is some thirty pairings, a second or two. */
export const MAX_PRECOMPILE_GAS = 1_100_000n;

/** Counts an attempt's work. What costs more than a plain instruction counts as several. */
export class Meter {
  instructions = 0;
  private checkedAt = 0;

  constructor(
    private readonly check: (instructions: number) => Promise<void> | undefined,
    readonly maxPrecompileGas = MAX_PRECOMPILE_GAS,
  ) {}

  /** Waits while other requests have the processor; fails if this one is to end. */
  pace(): Promise<void> | undefined {
    if (this.instructions - this.checkedAt < INSTRUCTIONS_OF_A_CHECK) {
      return undefined;
    }
    this.checkedAt = this.instructions;
    if (this.instructions > MAX_INSTRUCTIONS) {
      throw failed(`execution aborted: a request gets the work of ${MAX_INSTRUCTIONS} instructions here`);
    }
    return this.check(this.instructions);
  }
}
