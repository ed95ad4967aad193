import type { Block } from '../../read/account.js';
import type { Head } from './head.js';

/** The blocks that the wallet uses under cover traffic. */
export interface CoverHead {
  /** The newest chain head whose state diffs have been fetched. The limits on age and lag apply to this head. */
  readonly followed: Head;
  /** The block that waves name. State diffs carry its values to `latest`. */
  readonly waveBlock: Block;
  readonly latest: Block;
}
