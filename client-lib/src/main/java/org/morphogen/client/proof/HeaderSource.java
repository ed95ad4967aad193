package org.morphogen.client.proof;

import java.util.Optional;
import java.util.OptionalLong;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * Tells the state root of a block. Proofs are checked against it, so the application must trust the source: its own
 * execution client, a light client, or a block that it has checked itself. The source sees only which blocks are looked
 * up, which is no secret.
 */
@FunctionalInterface
public interface HeaderSource {
    /**
     * Returns the state root in the header of a block; empty if the source does not have the block. Called by any thread,
     * and may block.
     */
    Optional<Bytes32> stateRoot(long number, Bytes32 hash);

    /** Returns the number of the source's newest block, if it can tell. The parties' newest must not be far behind it. */
    default OptionalLong newestNumber() {
        return OptionalLong.empty();
    }

    /** Returns whether the source makes direct connections beyond loopback. A client with a proxy refuses such a source. */
    default boolean bypassesProxy() {
        return false;
    }

    /** Returns a source that knows a single block. */
    static HeaderSource of(BlockInfo block) {
        return (number, hash) -> number == block.number() && hash.equals(block.hash())
                ? Optional.of(block.stateRoot())
                : Optional.empty();
    }
}
