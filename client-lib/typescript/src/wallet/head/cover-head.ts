import type { Block } from '../../read/account.js';
import type { Head } from './head.js';

/** The blocks that the wallet uses while it sends PIR lookups at a constant rate (cover traffic). */
export interface CoverHead {
  /** The newest chain head whose state diffs have been fetched. The limits on age and lag apply to this head. */
  readonly followed: Head;
  /** The block that PIR lookups name. State diffs carry its values to `latest`. */
  readonly waveBlock: Block;
  readonly latest: Block;
}
