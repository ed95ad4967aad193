import type { Hex } from '../../hex.js';
import type { Block } from '../../read/account.js';
import type { Leaf } from '../evm/leaves.js';
import type { EncodedTraces } from '../evm/warm-up-trace.js';
import type { Value } from './value.js';

/**
 * Runs warm-ups. Their reads bypass PIR, so they must depend only on the contracts and the block, never on the user.
 */
export interface WarmUpRunner {
  /**
   * Runs sample calls, such as `decimals()`, against each contract. Returns the accounts, slots and code that the calls
   * read.
   *
   * @param read fetches the values of the given state, without PIR
   * @param traces those of earlier warm-ups, which save time and change no read. They are updated in place.
   */
  warmUp(
    contracts: readonly Hex[],
    block: Block,
    read: (leaves: readonly Leaf[]) => Promise<ReadonlyMap<Leaf, Value>>,
    traces: EncodedTraces,
  ): Promise<Record<Hex, readonly Leaf[]>>;
}
