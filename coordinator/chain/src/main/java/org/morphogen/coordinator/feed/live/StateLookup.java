package org.morphogen.coordinator.feed.live;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.common.collect.Lists;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.morphogen.coordinator.feed.FeedLimits;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.coordinator.feed.block.BlockHeaderReader;
import org.morphogen.coordinator.feed.json.Json;
import org.morphogen.coordinator.feed.json.JsonHex;
import org.morphogen.coordinator.feed.rpc.EthereumNodeConnection;
import org.morphogen.coordinator.feed.rpc.RpcAnswer;
import org.morphogen.coordinator.feed.rpc.RpcCall;
import org.morphogen.coordinator.feed.rpc.RpcReplyReader;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.transport.http.EthereumNodeUrl;

/**
 * Asks an execution client what an exported state lacks: which block it belongs to, and the code of its contracts.
 * Thread-safe.
 */
public final class StateLookup implements AutoCloseable {
    /** How many blocks before the newest are searched: some two weeks of mainnet. */
    static final int SEARCHED_BLOCKS = 100_000;

    private static final int HEADERS_PER_CALL = RpcCall.MAX_BATCH_CALLS;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final EthereumNodeConnection node;

    /** Creates a lookup at the execution client with this URL. */
    public StateLookup(URI url) {
        this(url, FeedLimits.DEFAULT);
    }

    StateLookup(URI url, FeedLimits limits) {
        this.node = new EthereumNodeConnection(EthereumNodeUrl.of(url), limits);
    }

    /**
     * Returns the block whose header has this state root, the newest if several have it. Fails with SETTINGS_INVALID if none
     * of the last {@value #SEARCHED_BLOCKS} has it, nor the first of the chain.
     */
    public BlockInfo blockWith(Bytes32 stateRoot) {
        BlockInfo newest = ask(List.of(RpcCall.newestHeader()), BlockHeaderReader::ofNode)
                .getFirst()
                .orElseThrow(() -> node.unavailable("has no blocks", null))
                .block();
        long oldest = Math.max(0, newest.number() - SEARCHED_BLOCKS);
        for (long last = newest.number(); last >= oldest; last -= HEADERS_PER_CALL) {
            Optional<BlockInfo> found = blockWith(stateRoot, Math.max(oldest, last - HEADERS_PER_CALL + 1), last);
            if (found.isPresent()) {
                return found.get();
            }
        }
        return blockWith(stateRoot, 0, 0)
                .orElseThrow(() -> FailureReason.SETTINGS_INVALID.because("ethereum-node: none of the"
                        + " execution client's blocks from " + oldest + " to " + newest.number()
                        + " has the state root "
                        + stateRoot
                        + ", which was computed from the input. Check that the export finished (an interrupted one"
                        + " looks complete) and that the execution client is in sync and on the same chain. For an"
                        + " older block, pass --block-number and --block-hash."));
    }

    /** Returns the block with this number on the execution client's chain, or empty if there is none yet. */
    public Optional<BlockInfo> block(long number) {
        return ask(List.of(RpcCall.header(number)), BlockHeaderReader::ofNode)
                .getFirst()
                .map(BlockHeader::block);
    }

    private Optional<BlockInfo> blockWith(Bytes32 stateRoot, long first, long last) {
        List<RpcCall> calls = LongStream.iterate(last, number -> number >= first, number -> number - 1)
                .mapToObj(RpcCall::header)
                .toList();
        return ask(calls, BlockHeaderReader::ofNode).stream()
                .flatMap(Optional::stream)
                .map(BlockHeader::block)
                .filter(block -> block.stateRoot().equals(stateRoot))
                .findFirst();
    }

    /** Returns the code for each hash, in the same order; no bytes for code that the execution client does not have. */
    public List<byte[]> code(List<Bytes32> hashes) {
        List<RpcCall> calls = hashes.stream().map(RpcCall::code).toList();
        return Lists.partition(calls, RpcCall.MAX_BATCH_CALLS).stream()
                .flatMap(batch -> answers(batch, StateLookup::readCode).stream())
                .map(answer -> isMissingKey(answer) ? new byte[0] : result(calls.getFirst(), answer))
                .toList();
    }

    /** geth answers a key that its database lacks with an error, whose text is the database's. */
    private static boolean isMissingKey(RpcAnswer<?> answer) {
        return answer instanceof RpcAnswer.Refusal<?> refusal
                && !refusal.isMethodUnknown()
                && refusal.message().endsWith("not found");
    }

    private static byte[] readCode(JsonParser parser) throws IOException {
        return parser.currentToken() == JsonToken.VALUE_NULL
                ? new byte[0]
                : JsonHex.bytes("result", Json.text("result", parser));
    }

    private <T> List<T> ask(List<RpcCall> calls, RpcReplyReader.ResultReader<T> results) {
        return answers(calls, results).stream()
                .map(answer -> result(calls.getFirst(), answer))
                .toList();
    }

    private <T> T result(RpcCall call, RpcAnswer<T> answer) {
        return switch (answer) {
            case RpcAnswer.Result<T> result -> result.value();
            case RpcAnswer.Refusal<T> refusal -> throw refused(call, refusal);
        };
    }

    private <T> List<RpcAnswer<T>> answers(List<RpcCall> calls, RpcReplyReader.ResultReader<T> results) {
        try {
            return new RetryBudget(TIMEOUT).retry(() -> node.ask(calls, results));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE
                    .because("The request to the execution client was interrupted.")
                    .causedBy(e);
        }
    }

    private MorphogenException refused(RpcCall call, RpcAnswer.Refusal<?> refusal) {
        return node.unavailable(
                "refused " + call.method() + " with " + refusal.explained(),
                "Fetching code requires a geth that serves the debug API (--http.api eth,debug) and has the"
                        + " state's contracts.",
                null);
    }

    @Override
    public void close() {
        node.close();
    }
}
