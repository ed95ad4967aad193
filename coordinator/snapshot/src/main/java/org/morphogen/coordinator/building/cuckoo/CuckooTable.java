package org.morphogen.coordinator.building.cuckoo;

/** A filled cuckoo table: which key is in each row. Needs 4 bytes for each row. Immutable and thread-safe. */
public final class CuckooTable {
    /** Stands in place of a key's number if a row is empty. */
    public static final int EMPTY = -1;

    private final int[][] occupants;

    CuckooTable(int[][] occupants) {
        this.occupants = occupants;
    }

    /** Returns the number of the key that is in a row, or {@link #EMPTY}. */
    public int occupant(int way, int row) {
        return occupants[way][row];
    }

    public int rowsPerWay() {
        return occupants[0].length;
    }
}
