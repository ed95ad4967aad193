import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import type { Leaf } from '../evm/leaves.js';
import type { Value } from './value.js';

/**
 * Runs warm-ups: fixed calls that find the state which a public contract reads for every user, such as a proxy's
 * implementation. The servers see these reads, so they must depend only on the contracts and the block.
 */
export interface WarmUpRunner {
  /**
   * Runs fixed calls against each contract, and returns the accounts, slots and code that they read.
   *
   * @param read fetches the values of the given state, without PIR
   */
  warmUp(
    contracts: readonly Hex[],
    block: Block,
    read: (leaves: readonly Leaf[]) => Promise<ReadonlyMap<Leaf, Value>>,
  ): Promise<Record<Hex, readonly Leaf[]>>;
}
