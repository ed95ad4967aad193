import type { Block } from '../../read/account.js';

/** The chain as the wallet sees it at one moment. */
export interface Head {
  /** The blocks whose state can be read, oldest first. The source of headers has vouched for the last one. */
  readonly window: readonly Block[];
  /** The last of them. */
  readonly latest: Block;
  /** That of the latest block, in seconds since 1970; unknown if only parties that are not trusted could tell it. */
  readonly time: number | undefined;
}

export function isSame(one: Block, other: Block): boolean {
  return one.hash === other.hash && one.stateRoot === other.stateRoot && one.number === other.number;
}
