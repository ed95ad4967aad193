package org.morphogen.gateway.blocks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Streams;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.blocks.RlpShape.ListOf;
import org.morphogen.gateway.blocks.RlpShape.Scalar;
import org.morphogen.gateway.blocks.RlpShape.Struct;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.rlp.RlpReader;

/**
 * A block and its receipts, verified against the header's receiptsRoot. Receipt fields that the root does not cover,
 * such as gasUsed and logIndex, are computed locally. Immutable.
 */
public final class BlockReceipts {
    private static final Struct LOG = Struct.of(
            "address topics data",
            Map.of("address", Scalar.BYTES, "topics", new ListOf(Scalar.BYTES), "data", Scalar.BYTES));
    private static final Struct RECEIPT = Struct.of(
            "status cumulativeGasUsed logsBloom logs", Map.of("logsBloom", Scalar.BYTES, "logs", new ListOf(LOG)));

    private final VerifiedBlock block;
    private final List<byte[]> receipts;
    private final int[] firstLogs;
    private final long[] gasBefore;
    private final Optional<BigInteger> blobPrice;

    /** Verifies an eth_getBlockReceipts result against receiptsRoot; throws IllegalArgumentException on a mismatch. */
    BlockReceipts(VerifiedBlock block, JsonNode sent, BlobPrices blobPrices) {
        this(
                block,
                sent.valueStream().map(RECEIPT::encode).toList(),
                blobPrices.of(block.header(), statedPrices(block, sent)));
        if (!sent.isArray()) {
            throw new IllegalArgumentException("the receipt and transaction counts differ");
        }
    }

    /**
     * Collects blobGasPrice from the receipts of blob transactions. Skips all other receipts, where some execution
     * clients report a blobGasPrice of 0.
     */
    private static List<JsonNode> statedPrices(VerifiedBlock block, JsonNode sent) {
        return IntStream.range(0, block.transactions().size())
                .filter(i ->
                        block.transactions().get(i).hasBlobs() && sent.path(i).hasNonNull("blobGasPrice"))
                .mapToObj(i -> sent.path(i).path("blobGasPrice"))
                .toList();
    }

    /**
     * Decodes the RLP of a block with its receipts, and verifies both against the header. Throws
     * IllegalArgumentException or RlpException if they are invalid.
     */
    static BlockReceipts ofRlp(BlockHeader header, byte[] rlp, BlobPrices blobPrices) {
        RlpReader parts = new RlpReader(rlp).list();
        VerifiedBlock block = VerifiedBlock.ofRlp(header, parts.list());
        RlpReader listed = parts.list();
        List<byte[]> receipts = block.transactions().stream()
                .map(_ -> Transaction.untyped(listed.string()))
                .toList();
        return new BlockReceipts(block, receipts, blobPrices.of(header));
    }

    private BlockReceipts(VerifiedBlock block, List<byte[]> receipts, Optional<BigInteger> blobPrice) {
        if (receipts.size() != block.transactions().size()) {
            throw new IllegalArgumentException("the receipt and transaction counts differ");
        }
        VerifiedBlock.requireRoot(
                HeaderJson.of(block.header()),
                "receipts",
                Streams.zip(block.transactions().stream(), receipts.stream(), Transaction::typed)
                        .toList());
        this.block = block;
        this.receipts = receipts;
        this.blobPrice = blobPrice;
        this.firstLogs = new int[receipts.size() + 1];
        this.gasBefore = new long[receipts.size() + 1];
        for (int i = 0; i < receipts.size(); i++) {
            RlpReader fields = new RlpReader(receipts.get(i)).list();
            fields.skip();
            gasBefore[i + 1] = fields.number();
            fields.skip();
            firstLogs[i + 1] = firstLogs[i];
            for (RlpReader logs = fields.list(); logs.hasNext(); logs.skip()) {
                firstLogs[i + 1]++;
            }
        }
    }

    /** Returns the gas used by the transaction at this index of the block. */
    long gasUsed(int index) {
        return gasBefore[index + 1] - gasBefore[index];
    }

    public VerifiedBlock block() {
        return block;
    }

    /** Returns a transaction's receipt in the format of eth_getTransactionReceipt. */
    public ObjectNode receipt(int index) {
        ObjectNode transaction = block.transaction(index);
        ObjectNode receipt = decoded(index);
        Stream.of("blockHash", "blockNumber", "transactionIndex", "from", "to", "type")
                .forEach(name -> receipt.set(name, transaction.get(name)));
        receipt.put("transactionHash", transaction.path("hash").asText())
                .put("effectiveGasPrice", transaction.path("gasPrice").asText())
                .put("gasUsed", Hex.of(gasUsed(index)))
                .putNull("contractAddress");
        if (transaction.path("to").isNull()) {
            receipt.put("contractAddress", block.transactions().get(index).contractAddress());
        }
        int blobs = transaction.path("blobVersionedHashes").size();
        if (blobs > 0) {
            receipt.put("blobGasUsed", Hex.of(blobs * BlobPrices.GAS_PER_BLOB));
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
            block.withBlockPosition((ObjectNode) log, index)
                    .put(
                            "transactionHash",
                            block.transactions().get(index).hash().toString())
                    .put("logIndex", Hex.of(logIndex++))
                    .put("removed", false);
        }
        return receipt;
    }
}
