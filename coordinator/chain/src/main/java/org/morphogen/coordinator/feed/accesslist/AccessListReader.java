package org.morphogen.coordinator.feed.accesslist;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.coordinator.feed.block.RawBlock;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.JsonHex;
import org.morphogen.coordinator.feed.rpc.EthereumNodeConnection;
import org.morphogen.coordinator.feed.rpc.RpcCall;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Hex;
import org.morphogen.snapshot.BlockInfo;

/**
 * Fetches block access lists (EIP-7928) from an execution client, and checks them against their headers. Clients serve them
 * by different calls; the one that worked last is tried first. Not thread-safe.
 */
public final class AccessListReader {
    static final String ADVICE =
            "It must serve debug_getRawBlockAccessList, eth_getBlockAccessList or debug_dbGet: start geth or reth with --http.api eth,debug,web3.";

    private final EthereumNodeConnection node;
    private final List<Call> calls = new ArrayList<>(List.of(Call.values()));

    public AccessListReader(EthereumNodeConnection node) {
        this.node = node;
    }

    /** The result of requesting a list. */
    public sealed interface Outcome {
        /** A list with the hash that its header states, and the method that gave it. */
        record Found(ByteString rlp, String method) implements Outcome {}

        /** No such list; {@code what} completes a sentence about the client, the same for each block. */
        record Missing(String what) implements Outcome {}
    }

    private enum Call {
        RAW,
        JSON,
        /**
         * The last two read the database of a geth before 1.17.12. Its layout is internal, but the hash check makes
         * that safe.
         */
        GETH_RECENT,
        GETH_ANCIENT;

        RpcCall of(BlockInfo block) {
            return switch (this) {
                case RAW -> RpcCall.of("debug_getRawBlockAccessList", Hex.of(block.number()));
                case JSON -> RpcCall.of("eth_getBlockAccessList", block.hash().toString());
                case GETH_RECENT ->
                    RpcCall.of(
                            "debug_dbGet",
                            "0x6a" + HexFormat.of().toHexDigits(block.number())
                                    + block.hash().hex());
                case GETH_ANCIENT -> new RpcCall("debug_dbAncient", "[\"bals\"," + block.number() + "]");
            };
        }
    }

    /** Asks for the list of a block whose header has one. A client's failure is not thrown: a trace may still work. */
    public Outcome fetch(BlockHeader header) throws InterruptedException {
        Optional<String> problem = Optional.empty();
        for (Call call : List.copyOf(calls)) {
            RpcCall request = call.of(header.block());
            try {
                Optional<ByteString> list =
                        node.ask(request, AccessListReader::read).result().flatMap(Function.identity());
                if (list.isPresent() && list.map(RawBlock::hash).equals(header.accessListHash())) {
                    calls.remove(call);
                    calls.addFirst(call);
                    return new Outcome.Found(list.get(), request.method());
                }
                if (list.isPresent()) {
                    problem = Optional.of("answers " + request.method()
                            + " with a block access list that does not match the hash in the block's"
                            + " header. Upgrade it, or check its disk.");
                }
            } catch (MorphogenException e) {
                if (!(e.getCause() instanceof InvalidJsonException unusable)) {
                    return new Outcome.Missing(
                            "does not complete " + request.method() + ". Check that it is running and reachable.");
                }
                problem = problem.or(() -> Optional.of("answers " + request.method()
                        + " with a malformed block access list (" + unusable.getMessage() + "). Upgrade it."));
            }
        }
        return new Outcome.Missing(problem.orElse("serves no block access list, or none that old. " + ADVICE));
    }

    private static Optional<ByteString> read(JsonParser parser) throws IOException {
        return parser.currentToken() == JsonToken.START_ARRAY
                ? Optional.of(AccessListJson.toRlp(parser))
                : JsonHex.optionalBytes("accessList", parser);
    }
}
