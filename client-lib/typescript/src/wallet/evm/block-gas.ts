import type { Outcome } from './machine.js';
import { MAX_TRANSACTION_GAS } from './validation.js';

/**
 * Gas accounting for a simulated block. From Amsterdam on, execution gas and state-creation gas count separately
 * against the block's gas limit (EIP-8037).
 */
export class BlockGas {
  private execution = 0n;
  private state = 0n;

  /**
   * @param capsExecution whether EIP-7825 caps a transaction's execution gas even if the transaction's gas limit is
   *     higher
   */
  constructor(
    private readonly limit: bigint,
    private readonly capsExecution: boolean,
  ) {}

  get used(): bigint {
    return this.execution > this.state ? this.execution : this.state;
  }

  /** The highest gas limit with which another call still fits into the block. */
  get available(): bigint {
    const executionFits = this.capsExecution && this.limit - this.execution >= MAX_TRANSACTION_GAS;
    return this.limit - (executionFits ? this.state : this.used);
  }

  charge({ executionGas, stateGas }: Outcome): void {
    this.execution += executionGas;
    this.state += stateGas;
  }
}
