import { failed } from '../rpc/rpc-error.js';
import type { MemoryShare } from './memory.js';

/**
 * CPU budget of one attempt to answer an RPC request, in simple EVM instructions. The gas limit is not enough, since
 * methods such as eth_estimateGas execute a transaction many times.
 */
const MAX_INSTRUCTIONS = 1_000_000_000;
/** Number of instructions between checks of the clock and the CPU budget. */
const CHECK_INTERVAL = 4096;

/**
 * Maximum gas of one precompile call. A precompile blocks the thread while it runs. The limit allows about thirty
 * pairings, which together take a second or two.
 */
export const MAX_PRECOMPILE_GAS = 1_100_000n;

/**
 * Meters the CPU work of one attempt to answer an RPC request. An expensive operation counts as several simple EVM
 * instructions.
 */
export class Meter {
  instructions = 0;
  private checkedAt = 0;

  /** @param memory absent for a warm-up, whose reads the parties see, and which no call may therefore disturb */
  constructor(
    private readonly check: (instructions: number) => Promise<void> | undefined,
    readonly maxPrecompileGas = MAX_PRECOMPILE_GAS,
    readonly memory?: MemoryShare,
  ) {}

  /** Yields to other requests if the time slice is used up. Throws if the request is aborted or over its CPU budget. */
  pace(): Promise<void> | undefined {
    if (this.instructions - this.checkedAt < CHECK_INTERVAL) {
      return undefined;
    }
    this.checkedAt = this.instructions;
    if (this.instructions > MAX_INSTRUCTIONS) {
      throw failed(`execution aborted: a request is limited to the work of ${MAX_INSTRUCTIONS} instructions here`);
    }
    return this.check(this.instructions);
  }
}
