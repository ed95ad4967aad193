package org.morphogen.coordinator.feed;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.BlockInfo;

/**
 * Requests blocks and their changes from an Ethereum node. Every failure has the reason UNAVAILABLE. Not thread-safe.
 */
final class EthereumBlockReader implements AutoCloseable {
    private final EthereumNodeConnection node;
    private final EthereumStateReader state;
    /**
     * Whether the node can trace a block by its hash, which not every node supports. A trace by number may be that of
     * another block, if the chain was reorganised in between.
     */
    private boolean tracesByHash = true;

    EthereumBlockReader(EthereumNodeConnection node) {
        this.node = node;
        this.state = new EthereumStateReader(node);
    }

    /**
     * Returns the headers of the blocks with these numbers, by number. Blocks that the node does not have are left out.
     */
    Map<Long, BlockHeader> headers(List<Long> numbers) throws InterruptedException {
        List<RpcAnswer<Optional<BlockHeader>>> answers =
                node.ask(numbers.stream().map(RpcCall::header).toList(), BlockHeaderReader::ofNode);
        Map<Long, BlockHeader> headers = new HashMap<>();
        for (int i = 0; i < numbers.size(); i++) {
            long number = numbers.get(i);
            header(number, answers.get(i)).ifPresent(header -> headers.put(number, header));
        }
        return headers;
    }

    /** Returns the header of the node's newest block. */
    Optional<BlockHeader> newest() throws InterruptedException {
        return switch (node.ask(List.of(RpcCall.newestHeader()), BlockHeaderReader::ofNode)
                .getFirst()) {
            case RpcAnswer.Refusal<Optional<BlockHeader>> refusal -> throw refused("its newest block", refusal);
            case RpcAnswer.Result<Optional<BlockHeader>>(Optional<BlockHeader> header) -> header;
        };
    }

    /** Whether the block is on the node's chain at the moment. */
    boolean has(BlockInfo block) throws InterruptedException {
        return holds(headers(List.of(block.number())), block);
    }

    /** Whether one of these headers, which are given by block number, is that of the block. */
    static boolean holds(Map<Long, BlockHeader> headers, BlockInfo block) {
        @Nullable BlockHeader found = headers.get(block.number());
        return found != null && found.block().hash().equals(block.hash());
    }

    /**
     * Returns what these blocks changed, in their order. The last blocks may be missing, because a node may refuse to
     * trace many at once. All are missing if the chain was reorganised meanwhile.
     */
    List<BlockChanges> changes(List<BlockHeader> headers, ChangeScope scope) throws InterruptedException {
        List<BlockChanges> changes = new ArrayList<>();
        try {
            List<RpcAnswer<BlockTrace>> traces = traces(headers);
            for (int i = 0; i < headers.size(); i++) {
                changes.add(merged(headers.get(i), traces.get(i), scope));
            }
        } catch (MorphogenException e) {
            if (changes.isEmpty() && has(headers.getFirst().block())) {
                throw e;
            }
        }
        return tracesByHash ? changes : stillOnChain(changes);
    }

    /** Creates the failure to throw if the node lacks a block that was applied before. */
    MorphogenException behind(long number) {
        return node.unavailable(
                "does not have block " + number + ", which was applied before: it is not in sync", null);
    }

    /** Creates the failure to throw if the node's chain ends before the newest applied block. */
    MorphogenException shorter(long newest, long applied) {
        return node.unavailable(
                "has block " + newest + " for its newest, and block " + applied
                        + " was taken before: it lags behind, or has lost blocks",
                "Nothing is undone; the feed goes on once the execution client has caught up, or has other blocks in their place.",
                null);
    }

    @Override
    public void close() {
        node.close();
    }

    private Optional<BlockHeader> header(long number, RpcAnswer<Optional<BlockHeader>> answer) {
        return switch (answer) {
            case RpcAnswer.Refusal<Optional<BlockHeader>> refusal -> throw refused("block " + number, refusal);
            case RpcAnswer.Result<Optional<BlockHeader>>(Optional<BlockHeader> header) -> {
                if (header.isPresent() && header.get().block().number() != number) {
                    throw node.unavailable("sent block " + header.get().block().number() + " for " + number, null);
                }
                yield header;
            }
        };
    }

    private List<RpcAnswer<BlockTrace>> traces(List<BlockHeader> headers) throws InterruptedException {
        if (tracesByHash) {
            List<RpcAnswer<BlockTrace>> traces =
                    node.ask(headers.stream().map(RpcCall::traceByHash).toList(), BlockTrace::read);
            if (!(traces.getFirst() instanceof RpcAnswer.Refusal<BlockTrace> refusal && refusal.isMethodUnknown())) {
                return traces;
            }
            tracesByHash = false;
        }
        return node.ask(headers.stream().map(RpcCall::traceByNumber).toList(), BlockTrace::read);
    }

    private BlockChanges merged(BlockHeader header, RpcAnswer<BlockTrace> answer, ChangeScope scope)
            throws InterruptedException {
        return switch (answer) {
            case RpcAnswer.Refusal<BlockTrace> refusal ->
                throw refused("the trace of block " + header.block().number(), refusal);
            case RpcAnswer.Result<BlockTrace>(BlockTrace trace) -> {
                try {
                    yield scope.select(trace.changes(header, state.after(header, trace.diffs(), scope)));
                } catch (InvalidJsonException e) {
                    throw node.unavailable("sent an unusable reply: " + e.getMessage(), e);
                }
            }
        };
    }

    /**
     * Drops the changes from the first block on that is no longer on the node's chain. A trace by number may be that of
     * a block which has replaced the requested one.
     */
    private List<BlockChanges> stillOnChain(List<BlockChanges> changes) throws InterruptedException {
        if (changes.isEmpty()) {
            return changes;
        }
        Map<Long, BlockHeader> now =
                headers(changes.stream().map(c -> c.block().number()).toList());
        int kept = 0;
        while (kept < changes.size() && holds(now, changes.get(kept).block())) {
            kept++;
        }
        return changes.subList(0, kept);
    }

    private MorphogenException refused(String what, RpcAnswer.Refusal<?> refusal) {
        return node.unavailable("refused " + what + " with " + refusal.explained(), null);
    }
}
