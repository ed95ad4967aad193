package org.morphogen.node.epoch;

import org.morphogen.epoch.Epoch;
import org.morphogen.hash.Bytes32;

/** What a record of the delta log does to the chain of epochs. */
sealed interface LogStep {
    /** The log begins at an epoch after the snapshot's. */
    record Begin(Epoch epoch) implements LogStep {}

    /** A reorganisation has undone all epochs after the one with this digest. */
    record Rewind(Bytes32 to) implements LogStep {}

    /**
     * A delta leads to an epoch.
     *
     * @param at position of the record in its file
     * @param entryBytes size of the delta's pieces
     * @param overflow the delta's change of the overflow, with which the record ends
     */
    record Append(Epoch epoch, Bytes32 parentDigest, long at, int entryBytes, FileRange overflow) implements LogStep {
        /** Returns the position of the next record. */
        long end() {
            return overflow.at() + overflow.length();
        }
    }
}
