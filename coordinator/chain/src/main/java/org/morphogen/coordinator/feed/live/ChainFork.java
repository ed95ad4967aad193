package org.morphogen.coordinator.feed.live;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.snapshot.BlockInfo;

/**
 * The point at which the chain of an execution client departs from the blocks that the party has applied.
 *
 * @param shared the newest applied block that is on the client's chain; empty if none is
 * @param replaced whether the chain has another block in place of the next applied one; if not, the chain is only
 *     shorter
 */
record ChainFork(Optional<BlockInfo> shared, boolean replaced) {
    private static final int HEADERS_PER_REQUEST = 32;

    static ChainFork find(List<BlockInfo> applied, EthereumBlockReader chain) throws InterruptedException {
        boolean replaced = false;
        for (int end = applied.size(); end > 0; end -= HEADERS_PER_REQUEST) {
            List<BlockInfo> part = applied.subList(Math.max(0, end - HEADERS_PER_REQUEST), end);
            Map<Long, BlockHeader> headers =
                    chain.headers(part.stream().map(BlockInfo::number).toList());
            for (BlockInfo block : part.reversed()) {
                if (EthereumBlockReader.holds(headers, block)) {
                    return new ChainFork(Optional.of(block), replaced);
                }
                replaced = headers.containsKey(block.number());
            }
        }
        return new ChainFork(Optional.empty(), replaced);
    }
}
