package org.morphogen.gateway.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import org.morphogen.hash.Bytes32;

/** How a caller names a block. */
public sealed interface BlockName {
    /** A block that changes with time. "pending" is taken for the latest one. */
    enum Tag implements BlockName {
        LATEST,
        SAFE,
        FINALIZED;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The block with this number on the chain. */
    record OfNumber(long number) implements BlockName {}

    /** The block with this hash. */
    record OfHash(Bytes32 hash) implements BlockName {}

    /** Reads a tag, a number, a hash, or an object with one of these (EIP-1898). None is the latest block. */
    static BlockName parse(JsonNode block) {
        String text = block.isObject()
                ? block.path("blockHash").asText(block.path("blockNumber").asText())
                : block.isContainerNode() ? "" : block.asText("latest");
        if (text.matches("(?i)0x[0-9a-f]{64}")) {
            return new OfHash(Bytes32.parse(text.substring(2)));
        }
        if (text.matches("(?i)0x[0-9a-f]{1,15}")) {
            return new OfNumber(Long.parseLong(text.substring(2), 16));
        }
        return switch (text) {
            case "latest", "pending" -> Tag.LATEST;
            case "safe" -> Tag.SAFE;
            case "finalized" -> Tag.FINALIZED;
            case "earliest" -> new OfNumber(0);
            default ->
                throw RpcError.parameters("A block must be a hex number, a hash, 'latest', 'safe' or 'finalized'.");
        };
    }
}
