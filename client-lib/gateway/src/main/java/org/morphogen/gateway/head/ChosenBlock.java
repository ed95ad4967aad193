package org.morphogen.gateway.head;

import java.util.Optional;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/**
 * The block at which a JSON-RPC request reads state.
 *
 * @param staleness if the block is stale, the error to throw after the request has made its PIR lookups. If the request
 *     failed at once, a PIR server could let the block go stale, and tell from the number of lookups whether the
 *     request came before or after that moment
 */
public record ChosenBlock(BlockInfo block, Optional<String> staleness) {
    public void requireFresh() {
        if (staleness.isPresent()) {
            throw RpcError.failed(staleness.get());
        }
    }
}
