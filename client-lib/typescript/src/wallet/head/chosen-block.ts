import type { Block } from '../../read/account.js';
import { failed } from '../rpc/rpc-error.js';

/** The block at which a JSON-RPC request reads state. */
export interface ChosenBlock {
  readonly block: Block;
  /**
   * If the block is stale, the error to throw after the request has made its PIR lookups. If the request failed at
   * once, a PIR server could let the block go stale, and tell from the number of lookups whether the request came
   * before or after that moment.
   */
  readonly staleness?: string | undefined;
}

export function requireFresh({ staleness }: ChosenBlock): void {
  if (staleness !== undefined) {
    throw failed(staleness);
  }
}
