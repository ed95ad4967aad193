import type { Block } from '../../read/account.js';
import { failed } from '../rpc/rpc-error.js';

/** The block at which a request reads. */
export interface ChosenBlock {
  readonly block: Block;
  /**
   * Why the request must not be answered, although it reads. Were it refused at once while a burst runs, a party that
   * lets the block grow old would see from the burst's length whether the request came before that moment or after.
   */
  readonly staleness?: string | undefined;
}

export function requireFresh({ staleness }: ChosenBlock): void {
  if (staleness !== undefined) {
    throw failed(staleness);
  }
}
