package org.morphogen.gateway.head;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** A source of headers: somebody whom the user believes about which blocks are on the chain. Thread-safe. */
public interface TrustedSource {
    /** A block as a source tells it. */
    record Block(BlockInfo info, Optional<Instant> time) {}

    /** Returns who it is, as a part of a sentence. */
    String name();

    /**
     * Returns the source's block with a tag or a number in hex; empty if it has none.
     *
     * @throws RpcError with the reason, if the source does not answer
     */
    Optional<Block> block(String name) throws InterruptedException;

    /** Returns the number of the block with a hash; empty if the source does not know it, or cannot be asked by hash. */
    default Optional<Long> numberOf(Bytes32 hash) {
        return Optional.empty();
    }

    /** Returns what the user should know of how far this source can be trusted. */
    default Optional<String> caveat() {
        return Optional.empty();
    }

    /** Returns why the source cannot be asked, if that is known without asking. */
    default Optional<String> problem() {
        return Optional.empty();
    }

    /** Reads a source's answer to eth_getBlockByNumber. */
    static Optional<Block> read(String name, JsonNode block) {
        if (block.isNull()) {
            return Optional.empty();
        }
        try {
            BlockInfo found = new BlockInfo(
                    Hex.smallNumber(block.path("number")),
                    Hex.hash(block.path("hash")),
                    Hex.hash(block.path("stateRoot")));
            if (name.startsWith("0x") && !name.equals(Hex.of(found.number()))) {
                throw new IllegalArgumentException("the header is of another block");
            }
            Optional<Instant> time = Optional.of(block.path("timestamp"))
                    .filter(JsonNode::isTextual)
                    .map(seconds -> Instant.ofEpochSecond(Hex.smallNumber(seconds)));
            return Optional.of(new Block(found, time));
        } catch (IllegalArgumentException | DateTimeException e) {
            throw RpcError.failed("The source of headers sent no usable header. Check its URL.");
        }
    }
}
