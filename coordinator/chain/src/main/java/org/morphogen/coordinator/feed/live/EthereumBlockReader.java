package org.morphogen.coordinator.feed.live;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.accesslist.AccessListDecoder;
import org.morphogen.coordinator.feed.accesslist.AccessListReader;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.coordinator.feed.block.BlockHeaderReader;
import org.morphogen.coordinator.feed.block.HeaderRlp;
import org.morphogen.coordinator.feed.block.RawBlock;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.JsonHex;
import org.morphogen.coordinator.feed.rpc.EthereumNodeConnection;
import org.morphogen.coordinator.feed.rpc.RpcAnswer;
import org.morphogen.coordinator.feed.rpc.RpcCall;
import org.morphogen.coordinator.feed.trace.TraceReader;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Hex;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests blocks and their changes from an execution client. Every failure has the reason UNAVAILABLE. Not
 * thread-safe.
 */
public final class EthereumBlockReader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EthereumBlockReader.class);
    private static final int FEW_HEADERS = 8;

    private final EthereumNodeConnection node;
    private final Optional<AccessListReader> lists;
    private final TraceReader traces;

    /** Why the last block with an access list was not read from it; empty if it was. */
    private Optional<String> listProblem = Optional.empty();

    /** @param accessLists whether to read the access lists of blocks that have one; if not, all blocks are traced */
    public EthereumBlockReader(EthereumNodeConnection node, boolean accessLists) {
        this.node = node;
        this.lists = accessLists ? Optional.of(new AccessListReader(node)) : Optional.empty();
        this.traces = new TraceReader(node);
    }

    /**
     * Returns the headers of the blocks with these numbers, by number. Blocks that the execution client does not have
     * are left out.
     */
    Map<Long, BlockHeader> headers(List<Long> numbers) throws InterruptedException {
        List<RpcCall> calls = numbers.stream().map(RpcCall::header).toList();
        List<RpcAnswer<Optional<BlockHeader>>> answers = calls.size() <= FEW_HEADERS
                ? node.askBriefly(calls, BlockHeaderReader::ofNode)
                : node.ask(calls, BlockHeaderReader::ofNode);
        Map<Long, BlockHeader> headers = new HashMap<>();
        for (int i = 0; i < numbers.size(); i++) {
            long number = numbers.get(i);
            header(number, answers.get(i)).ifPresent(header -> headers.put(number, header));
        }
        return headers;
    }

    /** Returns the header of the execution client's newest block. */
    public Optional<BlockHeader> newest() throws InterruptedException {
        return switch (node.askBriefly(List.of(RpcCall.newestHeader()), BlockHeaderReader::ofNode)
                .getFirst()) {
            case RpcAnswer.Refusal<Optional<BlockHeader>> refusal -> throw refused("its newest block", refusal);
            case RpcAnswer.Result<Optional<BlockHeader>>(Optional<BlockHeader> header) -> header;
        };
    }

    /** Whether the block is on the execution client's chain at the moment. */
    boolean has(BlockInfo block) throws InterruptedException {
        return holds(headers(List.of(block.number())), block);
    }

    /** Whether one of these headers, which are given by block number, is that of the block. */
    static boolean holds(Map<Long, BlockHeader> headers, BlockInfo block) {
        @Nullable BlockHeader found = headers.get(block.number());
        return found != null && found.block().hash().equals(block.hash());
    }

    /**
     * Returns what these blocks changed, in their order. The last blocks may be missing, because an execution client
     * may refuse to trace many at once. All are missing if there was a reorg meanwhile.
     */
    List<BlockChanges> changes(List<BlockHeader> headers, ChangeScope scope) throws InterruptedException {
        List<BlockChanges> listed = new ArrayList<>();
        for (BlockHeader header : headers) {
            Optional<BlockChanges> changes = listed(header);
            if (changes.isEmpty()) {
                break;
            }
            listed.add(scope.select(changes.get()));
        }
        if (!listed.isEmpty()) {
            return listed;
        }
        // Later blocks may have a list, even if this one has none.
        List<BlockHeader> traced = Stream.concat(
                        Stream.of(headers.getFirst()), headers.stream().skip(1).takeWhile(header -> !isListed(header)))
                .toList();
        return traced(traced, scope, into -> traces.read(traced, scope, into));
    }

    /**
     * Returns a block's corrected changes after those from {@link #changes} did not lead to its state root; nothing if
     * there was a reorg meanwhile.
     */
    List<BlockChanges> repaired(BlockHeader header, ChangeScope scope) throws InterruptedException {
        try {
            return traced(List.of(header), scope, into -> into.add(traces.repaired(header, scope)));
        } catch (MorphogenException e) {
            // The list outlasts the state that a repair needs, and the fault may have been ours.
            return List.of(scope.select(listed(header)
                    .orElseThrow(() -> e.reason()
                            .because("The trace of block " + header.block().number()
                                    + " does not produce its state root and cannot be repaired: " + e.getMessage())
                            .causedBy(e))));
        }
    }

    private boolean isListed(BlockHeader header) {
        return lists.isPresent() && header.accessListHash().isPresent();
    }

    Optional<ByteString> rawAccessList(BlockHeader header) throws InterruptedException {
        return lists.isPresent()
                        && header.accessListHash().isPresent()
                        && lists.get().fetch(header) instanceof AccessListReader.Outcome.Found found
                ? Optional.of(found.rlp())
                : Optional.empty();
    }

    /**
     * Returns what a block changed according to its access list; empty if it has none, or the execution client gives
     * none that fits.
     */
    private Optional<BlockChanges> listed(BlockHeader header) throws InterruptedException {
        if (!isListed(header)) {
            listProblem = Optional.empty();
            return Optional.empty();
        }
        try {
            return switch (lists.orElseThrow().fetch(header)) {
                case AccessListReader.Outcome.Missing(String what) -> unlisted(header, what);
                case AccessListReader.Outcome.Found found -> {
                    BlockChanges changes = AccessListDecoder.changes(
                            header, new RawBlock(rawHeader(header), Optional.of(found.rlp())));
                    if (listProblem.isPresent()) {
                        LOG.info(
                                "Using access lists again from block {}",
                                header.block().number());
                    }
                    listProblem = Optional.empty();
                    yield Optional.of(changes);
                }
            };
        } catch (InvalidJsonException e) {
            return unlisted(
                    header,
                    "has a block access list that this release cannot read (" + e.getMessage()
                            + "). Upgrade Morphogen.");
        }
    }

    private Optional<BlockChanges> unlisted(BlockHeader header, String what) {
        if (!listProblem.equals(Optional.of(what))) {
            LOG.warn(
                    "Falling back to tracing from block {}, which is slower: execution client {} {}",
                    header.block().number(),
                    node,
                    what);
        }
        listProblem = Optional.of(what);
        return Optional.empty();
    }

    private interface Tracing {
        void addTo(List<BlockChanges> changes) throws InterruptedException;
    }

    private List<BlockChanges> traced(List<BlockHeader> headers, ChangeScope scope, Tracing tracing)
            throws InterruptedException {
        List<BlockChanges> traced = new ArrayList<>();
        try {
            tracing.addTo(traced);
        } catch (MorphogenException e) {
            if (traced.isEmpty() && has(headers.getFirst().block())) {
                throw listProblem
                        .map(what -> e.reason()
                                .because(e.getMessage() + " It also " + what)
                                .causedBy(e))
                        .orElse(e);
            }
        }
        List<BlockChanges> changes = new ArrayList<>();
        for (int i = 0; i < traced.size(); i++) {
            changes.add(scope.select(traced.get(i).with(new RawBlock(rawHeader(headers.get(i)), Optional.empty()))));
        }
        return traces.isByHash() ? changes : stillOnChain(changes);
    }

    /**
     * Returns the header's RLP. Asks the execution client for it only if the header has fields that this release does
     * not know.
     */
    Optional<ByteString> rawHeader(BlockHeader header) throws InterruptedException {
        Bytes32 hash = header.block().hash();
        Optional<ByteString> encoded = HeaderRlp.encode(header.fields(), hash);
        if (encoded.isPresent() || !HeaderRlp.isHeader(header.fields())) {
            return encoded;
        }
        return node.ask(
                        RpcCall.of("debug_getRawHeader", Hex.of(header.block().number())),
                        parser -> JsonHex.optionalBytes("header", parser))
                .result()
                .flatMap(Function.identity())
                .filter(rlp -> RawBlock.hash(rlp).equals(hash));
    }

    /** Creates the failure to throw if the execution client lacks a block that was applied before. */
    MorphogenException behind(long number) {
        return node.unavailable(
                "does not have block " + number + ", which was applied before: it is not in sync", null);
    }

    /** Creates the failure to throw if the execution client's chain ends before the newest applied block. */
    MorphogenException shorter(long newest, long applied) {
        return node.unavailable(
                "has block " + newest + " as its head, but block " + applied
                        + " was already applied: it lags behind or has lost blocks",
                "Nothing is undone; the feed resumes once the execution client catches up or replaces those blocks.",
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
                    throw node.unavailable(
                            "sent block " + header.get().block().number() + " instead of " + number, null);
                }
                yield header;
            }
        };
    }

    /**
     * Drops the changes from the first block on that is no longer on the execution client's chain. A trace by number
     * may be that of a block which has replaced the requested one.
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
