import type { Block } from '../../read/account.js';

/**
 * Maximum number of blocks by which `latest` may lag a trusted header source. That source, in turn, must lag the PIR
 * servers by less than this.
 */
export const MAX_LAG = 8;

/** A snapshot of the chain head as the wallet sees it. */
export interface Head {
  /**
   * The blocks whose state the PIR servers serve, oldest first. The trusted header source has confirmed the last one.
   */
  readonly window: readonly Block[];
  /** The block to which the `latest` tag resolves: the newest whose state can be read. */
  readonly latest: Block;
  /** The latest block's timestamp in Unix seconds; undefined if no trusted source provides it. */
  readonly time: number | undefined;
}

export function isSame(one: Block, other: Block): boolean {
  return one.hash === other.hash && one.stateRoot === other.stateRoot && one.number === other.number;
}
