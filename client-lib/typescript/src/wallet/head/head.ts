import type { Block } from '../../read/account.js';

export { MAX_LAG } from '../../view/freshness-rule.js';

/** A snapshot of the chain head as the wallet sees it. */
export interface Head {
  /**
   * The blocks whose state the parties serve, oldest first. The user's light client or execution client, if any, has
   * confirmed the last one.
   */
  readonly window: readonly Block[];
  /** The block to which the `latest` tag resolves: the newest whose state can be read. */
  readonly latest: Block;
  /** The latest block's timestamp in Unix seconds; undefined if it is not reliably known. */
  readonly time: number | undefined;
}

export function isInWindow({ window }: Head, block: Block): boolean {
  return window.some((one) => isSame(one, block));
}

export function isSame(one: Block, other: Block): boolean {
  return one.hash === other.hash && one.stateRoot === other.stateRoot && one.number === other.number;
}
