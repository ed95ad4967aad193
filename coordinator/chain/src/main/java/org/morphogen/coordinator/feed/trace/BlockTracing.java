package org.morphogen.coordinator.feed.trace;

import java.util.List;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.coordinator.feed.rpc.EthereumNodeConnection;
import org.morphogen.coordinator.feed.rpc.RpcAnswer;
import org.morphogen.coordinator.feed.rpc.RpcCall;
import org.morphogen.coordinator.feed.rpc.RpcReplyReader;

/** Has an execution client trace blocks, by their hashes if it can. Not thread-safe. */
public final class BlockTracing {
    private final EthereumNodeConnection node;
    private boolean byHash = true;

    public BlockTracing(EthereumNodeConnection node) {
        this.node = node;
    }

    /** Whether each trace is of the block that was asked for. One by number may be of another, after a reorg. */
    public boolean isByHash() {
        return byHash;
    }

    /**
     * Returns the client's answer for each block.
     *
     * @param tracer the JSON object that names the tracer and its options
     */
    public <T> List<RpcAnswer<T>> trace(
            List<BlockHeader> headers, String tracer, RpcReplyReader.ResultReader<T> results)
            throws InterruptedException {
        if (byHash) {
            List<RpcAnswer<T>> traces = node.ask(
                    headers.stream()
                            .map(header -> RpcCall.traceByHash(header, tracer))
                            .toList(),
                    results);
            // Some clients also report an unknown method when they only lack the tracer.
            if (!traces.getFirst().isMethodUnknown() || !RpcCall.isDiffTracer(tracer)) {
                return traces;
            }
            byHash = false;
        }
        return node.ask(
                headers.stream()
                        .map(header -> RpcCall.traceByNumber(header, tracer))
                        .toList(),
                results);
    }
}
