import type { Block } from '../../read/account.js';
import { Overdue } from '../rpc/rpc-error.js';

/** The block at which a JSON-RPC request reads state. */
export interface ChosenBlock {
  readonly block: Block;
  /**
   * If the block is stale, the error to throw after the request has made its lookups. Skipping the lookups would leak
   * timing: a party could withhold new blocks, then count lookups to learn whether the request arrived before the block
   * went stale.
   */
  readonly staleness?: string | undefined;
}

export function requireFresh({ staleness }: ChosenBlock): void {
  if (staleness !== undefined) {
    throw new Overdue(staleness);
  }
}
