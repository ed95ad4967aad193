package org.morphogen.coordinator.feed.live;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.morphogen.coordinator.feed.block.HeaderRlp;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.Json;
import org.morphogen.coordinator.feed.json.JsonHex;
import org.morphogen.coordinator.feed.rpc.EthereumNodeConnection;
import org.morphogen.coordinator.feed.rpc.RpcAnswer;
import org.morphogen.coordinator.feed.rpc.RpcCall;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Hex;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.rlp.RlpException;
import org.morphogen.rlp.RlpReader;

/** Fetches whole blocks and their receipts from an execution client, as the RLP that clients verify. Thread-safe. */
public final class RawBlockReader {
    private static final String BLOCK = "debug_getRawBlock";
    private static final String RECEIPTS = "debug_getRawReceipts";

    private final EthereumNodeConnection node;

    public RawBlockReader(EthereumNodeConnection node) {
        this.node = node;
    }

    /** The result of requesting a block. */
    public sealed interface Outcome {
        /** An RLP list of the block and the list of its receipts. */
        record Found(ByteString rlp) implements Outcome {}

        /**
         * No such block with all its receipts.
         *
         * @param what completes a sentence about the client
         * @param isMethodUnknown whether the client would refuse any other block too
         */
        record Missing(String what, boolean isMethodUnknown) implements Outcome {}
    }

    /** Asks for a block of the client's chain. Fails with UNAVAILABLE if the client does not answer. */
    public Outcome fetch(long number, Bytes32 hash) throws InterruptedException {
        // Not every client takes a hash. If a reorg has replaced the block, its hash or its receipts' root shows that.
        List<RpcAnswer<List<byte[]>>> answers = node.ask(
                List.of(RpcCall.of(BLOCK, Hex.of(number)), RpcCall.of(RECEIPTS, Hex.of(number))),
                RawBlockReader::strings);
        if (answers.getFirst() instanceof RpcAnswer.Refusal<List<byte[]>> refusal) {
            return refused(BLOCK, refusal);
        }
        if (answers.getLast() instanceof RpcAnswer.Refusal<List<byte[]>> refusal) {
            return refused(RECEIPTS, refusal);
        }
        List<byte[]> block = answers.getFirst().result().orElseThrow();
        try {
            return block.size() == 1
                    ? joined(hash, block.getFirst(), answers.getLast().result().orElseThrow())
                    : new Outcome.Missing("answers " + BLOCK + " with an empty result", false);
        } catch (RlpException e) {
            return new Outcome.Missing("answers " + BLOCK + " with a malformed block", false);
        }
    }

    private static Outcome refused(String method, RpcAnswer.Refusal<?> refusal) {
        return refusal.isMethodUnknown()
                ? new Outcome.Missing("does not serve " + method, true)
                : new Outcome.Missing("refuses " + method + " with " + refusal.explained(), false);
    }

    private static Outcome joined(Bytes32 hash, byte[] block, List<byte[]> receipts) {
        RlpReader whole = new RlpReader(block);
        RlpReader parts = whole.list();
        whole.expectEnd();
        byte[] header = parts.item();
        if (!Keccak256.of(header).equals(hash)) {
            return new Outcome.Missing("answers " + BLOCK + " with a block that has the wrong hash", false);
        }
        int transactions = 0;
        for (RlpReader each = parts.list(); each.hasNext(); each.skip()) {
            transactions++;
        }
        // geth answers with an empty list where it has no receipts.
        if (receipts.size() != transactions) {
            return new Outcome.Missing("answers " + RECEIPTS + " without a receipt for each transaction", false);
        }
        List<byte[]> bare = receipts.stream().map(RawBlockReader::unwrapped).toList();
        if (!HeaderRlp.commitsTo(UnsafeByteOperations.unsafeWrap(header), bare)) {
            return new Outcome.Missing("answers " + RECEIPTS + " with receipts that do not match the header", false);
        }
        byte[] list = Rlp.list(bare.stream().map(Rlp::string).toArray(byte[][]::new));
        return new Outcome.Found(UnsafeByteOperations.unsafeWrap(Rlp.list(block, list)));
    }

    /** Takes a typed receipt out of the RLP string in which some releases of Besu wrap it. */
    private static byte[] unwrapped(byte[] receipt) {
        // A receipt itself begins with a type below 0x80, or is a list, from 0xc0.
        if (receipt.length == 0 || (receipt[0] & 0xc0) != 0x80) {
            return receipt;
        }
        try {
            return new RlpReader(receipt).string();
        } catch (RlpException e) {
            // The check of the root reports it.
            return receipt;
        }
    }

    /** Reads null, hex, or an array of hex. */
    private static List<byte[]> strings(JsonParser parser) throws IOException {
        List<byte[]> strings = new ArrayList<>();
        Json.ElementReader one = () -> {
            if (strings.size() == Json.MAX_ENTRIES) {
                throw new InvalidJsonException("result: has more than " + Json.MAX_ENTRIES + " receipts");
            }
            strings.add(JsonHex.bytes("result", Json.text("result", parser)));
        };
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            Json.array("result", parser, one);
        } else if (parser.currentToken() != JsonToken.VALUE_NULL) {
            one.read();
        }
        return strings;
    }
}
