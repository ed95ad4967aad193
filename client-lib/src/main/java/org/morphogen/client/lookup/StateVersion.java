package org.morphogen.client.lookup;

import java.time.Instant;
import java.util.Optional;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * Identifies the Ethereum state in which a key was looked up.
 *
 * @param snapshot digest of the snapshot with which the generation began
 * @param epoch number of the epoch within the generation
 * @param block block after which Ethereum had this state
 * @param time the timestamp in the block's header; empty if no party serves that. A wave or a plain read at a chosen
 *     block fetches no header, and has the time only if an earlier read has
 */
public record StateVersion(Bytes32 snapshot, long epoch, BlockInfo block, Optional<Instant> time) {
    /** Creates a version without a time. */
    public StateVersion(Bytes32 snapshot, long epoch, BlockInfo block) {
        this(snapshot, epoch, block, Optional.empty());
    }
}
