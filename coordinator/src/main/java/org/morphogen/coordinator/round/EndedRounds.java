package org.morphogen.coordinator.round;

import com.google.protobuf.ByteString;
import org.morphogen.round.RoundId;

/**
 * Tombstones: the ids of the rounds that ended last, oldest first. A party never takes one again, so the other party
 * cannot have clients replay an ended round.
 *
 * @param ids as they are stored in ZooKeeper, one after the other
 */
record EndedRounds(ByteString ids) {
    static final int MAX_ROUNDS = 4_096;

    boolean contains(RoundId id) {
        ByteString wanted = ByteString.copyFrom(id.bytes());
        for (int end = RoundId.BYTES; end <= ids.size(); end += RoundId.BYTES) {
            if (ids.substring(end - RoundId.BYTES, end).equals(wanted)) {
                return true;
            }
        }
        return false;
    }

    EndedRounds with(RoundId id) {
        ByteString kept = ids.substring(Math.max(0, ids.size() - (MAX_ROUNDS - 1) * RoundId.BYTES));
        return new EndedRounds(
                ByteString.copyFrom(kept.concat(ByteString.copyFrom(id.bytes())).toByteArray()));
    }
}
