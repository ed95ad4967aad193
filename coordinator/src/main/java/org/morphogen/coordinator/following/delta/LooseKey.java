package org.morphogen.coordinator.following.delta;

import java.util.ArrayList;
import java.util.List;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.row.RowTag;

/** A key without a row, and the row that it would have. Callers must not modify the row. */
final class LooseKey {
    private final List<RowPlace> candidates;
    private final byte[] row;

    /** Creates a key; {@code candidates} are the places that {@link #candidates(TableAddressing, long, long)} returns. */
    LooseKey(List<RowPlace> candidates, byte[] row) {
        this.candidates = candidates;
        this.row = row;
    }

    /**
     * Returns the places that a key's row may take: one in each way, in ascending order of the ways.
     *
     * @param firstRow the key's row in way 0
     */
    static List<RowPlace> candidates(TableAddressing addressing, long firstRow, long tag) {
        List<RowPlace> candidates = new ArrayList<>();
        for (int way = 0; way < addressing.ways(); way++) {
            candidates.add(new RowPlace(way, addressing.otherRow(0, firstRow, tag, way)));
        }
        return List.copyOf(candidates);
    }

    List<RowPlace> candidates() {
        return candidates;
    }

    long firstRow() {
        return candidates.getFirst().row();
    }

    long tag() {
        return RowTag.read(row, 0);
    }

    byte[] row() {
        return row;
    }
}
