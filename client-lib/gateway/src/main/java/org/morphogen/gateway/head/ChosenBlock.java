package org.morphogen.gateway.head;

import java.util.Optional;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/**
 * The block at which a request reads.
 *
 * @param staleness why the request must not be answered, although it reads. Were it refused at once while a burst runs, a party
 *     that lets the block grow old would see from the burst's length whether the request came before that moment or after
 */
public record ChosenBlock(BlockInfo block, Optional<String> staleness) {
    public void requireFresh() {
        if (staleness.isPresent()) {
            throw RpcError.failed(staleness.get());
        }
    }
}
