package org.morphogen.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.morphogen.hash.Hex;
import org.morphogen.rlp.Rlp;
import org.morphogen.rlp.RlpReader;

/** The transactions and receipts of a story's block. Immutable. */
final class StoryBody {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final JsonNode BODY = Story.read(Story.VECTORS.resolve("story-body.json"));
    private static final int INPUT_FIELD = 5;

    final ArrayNode transactions = JSON.arrayNode();
    final ArrayNode receipts = JSON.arrayNode();
    final List<byte[]> rawTransactions = new ArrayList<>();
    final List<byte[]> rawReceipts = new ArrayList<>();
    final long gasUsed;

    StoryBody(JsonNode plan) {
        if (plan.has("body")) {
            transactions.add(BODY.at("/transactions/0"));
            receipts.add(BODY.at("/receipts/0"));
            rawTransactions.add(Hex.bytes(BODY.path("rawTransaction")));
            rawReceipts.add(Hex.bytes(BODY.path("rawReceipt")));
        }
        byte[] input = incompressible(plan.at("/filler/input").asInt());
        byte[] data = incompressible(plan.at("/filler/data").asInt());
        int logs = plan.at("/filler/logs").asInt(1);
        gasUsed = 8 * (input.length + (long) logs * data.length);
        if (plan.has("filler")) {
            addTransaction(input);
            addReceipt(logs, data);
        }
    }

    private void addTransaction(byte[] input) {
        List<byte[]> fields = new ArrayList<>();
        for (RlpReader items = new RlpReader(Hex.bytes(BODY.path("rawTransaction"))).list(); items.hasNext(); ) {
            fields.add(items.item());
        }
        fields.set(0, new byte[] {1});
        fields.set(INPUT_FIELD, Rlp.string(input));
        rawTransactions.add(Rlp.list(fields.toArray(byte[][]::new)));
        transactions.add(BODY.at("/transactions/0")
                .<ObjectNode>deepCopy()
                .put("nonce", "0x1")
                .put("input", Hex.of(input)));
    }

    private void addReceipt(int logs, byte[] data) {
        byte[] address = HexFormat.of().parseHex("f0".repeat(20));
        byte[] log = Rlp.list(Rlp.string(address), Rlp.list(), Rlp.string(data));
        rawReceipts.add(Rlp.list(
                new byte[] {1},
                Rlp.string(HexFormat.of().parseHex("a410")),
                Rlp.string(new byte[256]),
                Rlp.list(Collections.nCopies(logs, log).toArray(byte[][]::new))));
        receipts.addObject()
                .put("status", "0x1")
                .put("cumulativeGasUsed", "0xa410")
                .put("logsBloom", Hex.of(new byte[256]))
                .putArray("logs")
                .addAll(Collections.nCopies(
                        logs, JSON.objectNode().put("address", Hex.of(address)).put("data", Hex.of(data))));
    }

    private static byte[] incompressible(int length) {
        byte[] bytes = new byte[length];
        new Random(1).nextBytes(bytes);
        return bytes;
    }
}
