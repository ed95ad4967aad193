import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import type { Leaf } from '../evm/leaves.js';
import type { Value } from './state-cache.js';

/** Runs the warm-ups of public contracts. What it reads must depend on the contracts and the block alone. */
export interface WarmUpRunner {
  /**
   * Returns the leaves that each contract's warm-up has read.
   *
   * @param read returns all of these leaves
   */
  warmUp(
    contracts: readonly Hex[],
    block: Block,
    read: (leaves: readonly Leaf[]) => Promise<ReadonlyMap<Leaf, Value>>,
  ): Promise<Record<Hex, readonly Leaf[]>>;
}
