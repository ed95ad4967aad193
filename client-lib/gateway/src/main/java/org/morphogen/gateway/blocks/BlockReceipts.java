package org.morphogen.gateway.blocks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.gateway.blocks.RlpShape.ListOf;
import org.morphogen.gateway.blocks.RlpShape.Scalar;
import org.morphogen.gateway.blocks.RlpShape.Struct;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.rlp.RlpReader;

/** A block with the receipts that its header commits to. All that a receipt tells beyond them is derived. Immutable. */
public final class BlockReceipts {
    private static final long BLOB_GAS = 1 << 17;
    private static final Struct LOG = Struct.of(
            "address topics data",
            Map.of("address", Scalar.BYTES, "topics", new ListOf(Scalar.BYTES), "data", Scalar.BYTES));
    private static final Struct RECEIPT = Struct.of(
            "status cumulativeGasUsed logsBloom logs", Map.of("logsBloom", Scalar.BYTES, "logs", new ListOf(LOG)));

    private final VerifiedBlock block;
    private final List<byte[]> receipts;
    private final int[] firstLogs;
    private final Optional<BigInteger> blobPrice;

    /** Verifies what a node has sent; fails with IllegalArgumentException unless these are the block's receipts. */
    BlockReceipts(VerifiedBlock block, JsonNode sent, BlobPrices blobPrices) {
        this.block = block;
        this.receipts = sent.valueStream().map(RECEIPT::encode).toList();
        if (!sent.isArray() || receipts.size() != block.transactions().size()) {
            throw new IllegalArgumentException("it has not one receipt for each transaction");
        }
        this.firstLogs = new int[receipts.size() + 1];
        List<byte[]> typed = new ArrayList<>();
        for (int i = 0; i < receipts.size(); i++) {
            typed.add(block.transactions().get(i).typed(receipts.get(i)));
            firstLogs[i + 1] = firstLogs[i] + sent.path(i).path("logs").size();
        }
        VerifiedBlock.requireRoot(HeaderJson.of(block.header()), "receipts", typed);
        // Some nodes state a price of 0 for transactions without blobs.
        List<JsonNode> stated = IntStream.range(0, receipts.size())
                .filter(i ->
                        block.transactions().get(i).hasBlobs() && sent.path(i).hasNonNull("blobGasPrice"))
                .mapToObj(i -> sent.path(i).path("blobGasPrice"))
                .toList();
        this.blobPrice = blobPrices.of(block.header(), stated);
    }

    public VerifiedBlock block() {
        return block;
    }

    /** Returns a transaction's receipt as nodes do. */
    public ObjectNode receipt(int index) {
        ObjectNode transaction = block.transaction(index);
        ObjectNode receipt = decoded(index);
        BigInteger before =
                index == 0 ? BigInteger.ZERO : Hex.number(decoded(index - 1).path("cumulativeGasUsed"));
        Stream.of("blockHash", "blockNumber", "transactionIndex", "from", "to", "type")
                .forEach(name -> receipt.set(name, transaction.get(name)));
        receipt.put("transactionHash", transaction.path("hash").asText())
                .put("effectiveGasPrice", transaction.path("gasPrice").asText())
                .put(
                        "gasUsed",
                        Hex.of(Hex.number(receipt.path("cumulativeGasUsed")).subtract(before)))
                .putNull("contractAddress");
        if (transaction.path("to").isNull()) {
            receipt.put("contractAddress", block.transactions().get(index).created());
        }
        int blobs = transaction.path("blobVersionedHashes").size();
        if (blobs > 0) {
            receipt.put("blobGasUsed", Hex.of(blobs * BLOB_GAS));
            blobPrice.ifPresent(price -> receipt.put("blobGasPrice", Hex.of(price)));
        }
        return receipt;
    }

    /** Returns all logs of the block, in their order. */
    public Stream<JsonNode> logs() {
        return IntStream.range(0, receipts.size())
                .mapToObj(this::decoded)
                .flatMap(receipt -> receipt.path("logs").valueStream());
    }

    private ObjectNode decoded(int index) {
        ObjectNode receipt = RECEIPT.decode(new RlpReader(receipts.get(index)));
        int logIndex = firstLogs[index];
        for (JsonNode log : receipt.path("logs")) {
            block.located((ObjectNode) log, index)
                    .put(
                            "transactionHash",
                            block.transactions().get(index).hash().toString())
                    .put("logIndex", Hex.of(logIndex++))
                    .put("removed", false);
        }
        return receipt;
    }
}
