package org.morphogen.gateway.head;

import java.util.Optional;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.blocks.Upstream;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/** An execution client of the user's own, as a source of headers. */
public record TrustedNode(Upstream.Node node) implements TrustedSource {
    @Override
    public String name() {
        return "your execution client (--headers)";
    }

    @Override
    public Optional<BlockInfo> block(String name) {
        try {
            return TrustedSource.read(name, node.call("eth_getBlockByNumber", name, false));
        } catch (MorphogenException e) {
            throw RpcError.failed("--headers: " + e.getMessage() + " Check that it runs and can be reached.");
        }
    }
}
