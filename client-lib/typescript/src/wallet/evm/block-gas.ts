import type { Outcome } from './machine.js';
import { MAX_TRANSACTION_GAS } from './validation.js';

/** The gas of a simulated block. From Amsterdam on, execution and new state each have the block's limit (EIP-8037). */
export class BlockGas {
  private execution = 0n;
  private state = 0n;

  /** @param capsExecution whether a transaction can spend only a part of its gas on execution */
  constructor(
    private readonly limit: bigint,
    private readonly capsExecution: boolean,
  ) {}

  get used(): bigint {
    return this.execution > this.state ? this.execution : this.state;
  }

  /** The most that the next call may have. */
  get available(): bigint {
    const executionFits = this.capsExecution && this.limit - this.execution >= MAX_TRANSACTION_GAS;
    return this.limit - (executionFits ? this.state : this.used);
  }

  charge({ executionGas, stateGas }: Outcome): void {
    this.execution += executionGas;
    this.state += stateGas;
  }
}
