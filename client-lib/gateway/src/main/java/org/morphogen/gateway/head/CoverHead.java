package org.morphogen.gateway.head;

import org.morphogen.snapshot.BlockInfo;

/**
 * The blocks that the wallet uses while it sends PIR lookups at a constant rate (cover traffic).
 *
 * @param followed the newest chain head whose state diffs have been fetched. The limits on age and lag apply to it
 * @param waveBlock the block that PIR lookups name. State diffs carry its values to {@code latest}
 */
public record CoverHead(Head followed, BlockInfo waveBlock, BlockInfo latest) {}
