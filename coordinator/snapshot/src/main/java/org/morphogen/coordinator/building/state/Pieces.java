package org.morphogen.coordinator.building.state;

import org.morphogen.coordinator.building.records.Records;
import org.morphogen.coordinator.building.table.RowContent;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.PieceSink;

/** Pieces of tries in memory, in the order in which they were settled. Not thread-safe. */
record Pieces(Records branches, Records groups) implements PieceSink {
    /** A group has some ten leaves. */
    private static final int LEAVES_IN_GROUP = 8;

    private static final int KEY_BYTES = 40;

    Pieces() {
        this(new Records(), new Records());
    }

    /** Creates an empty list with room for the pieces that these leaves usually make. */
    static Pieces of(Records leaves) {
        int groups = leaves.count() / LEAVES_IN_GROUP;
        int bytes = leaves.count() * Bytes32.LENGTH + leaves.contentAt(leaves.count());
        return new Pieces(new Records(), new Records(groups, groups * KEY_BYTES, bytes));
    }

    @Override
    public void accept(PieceKey key, byte[] piece) {
        switch (key.shape()) {
            case BRANCH -> branches.add(key.bytes(), RowContent.ofValue(StateTables.BRANCHES, piece));
            case GROUP -> groups.add(key.bytes(), piece);
        }
    }
}
