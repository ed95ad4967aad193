package org.morphogen.gateway.head;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/** A source of headers: somebody whom the user believes about which blocks are on the chain. Thread-safe. */
public interface TrustedSource {
    /** Returns who it is, as a part of a sentence. */
    String name();

    /**
     * Returns the source's block with a tag or a number in hex; empty if it has none.
     *
     * @throws RpcError with the reason, if the source does not answer
     */
    Optional<BlockInfo> block(String name) throws InterruptedException;

    /** Returns why the source cannot be asked, if that is known without asking. */
    default Optional<String> problem() {
        return Optional.empty();
    }

    /** Reads a source's answer to eth_getBlockByNumber. */
    static Optional<BlockInfo> read(String name, JsonNode block) {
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
            return Optional.of(found);
        } catch (IllegalArgumentException e) {
            throw RpcError.failed("The source of headers sent no usable header. Check its URL.");
        }
    }
}
