package org.morphogen.coordinator.feed;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** A feed from an execution client, which also knows which blocks are on the chain. */
public interface NodeFeed extends BlockFeed {
    /**
     * Returns the block with this number on the execution client's chain; empty if there is none yet.
     *
     * @param wait how long to retry while the client fails
     * @throws org.morphogen.failure.MorphogenException UNAVAILABLE if the client still fails after that time
     */
    Optional<BlockInfo> block(long number, Duration wait) throws InterruptedException;

    /**
     * Returns the RLP of the headers with these numbers on the execution client's chain, by block hash, as far as the
     * client has them.
     *
     * @throws org.morphogen.failure.MorphogenException UNAVAILABLE if the client fails
     */
    default Map<Bytes32, ByteString> rawHeaders(List<Long> numbers) throws InterruptedException {
        return Map.of();
    }

    /** Returns the RLP of these blocks' access lists, as {@link #rawHeaders} returns headers. */
    default Map<Bytes32, ByteString> rawAccessLists(List<Long> numbers) throws InterruptedException {
        return Map.of();
    }

    /**
     * Returns an RLP list of a block and the list of its receipts; empty unless the execution client has both on its
     * chain.
     *
     * @throws org.morphogen.failure.MorphogenException UNAVAILABLE if the client fails
     */
    default Optional<ByteString> rawBlock(long number, Bytes32 hash) throws InterruptedException {
        return Optional.empty();
    }
}
