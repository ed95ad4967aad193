package org.morphogen.coordinator.following.delta;

import java.util.Arrays;

/** The change of one row in a delta: the bytes to XOR the row with. Applying it twice restores the row. Immutable. */
public final class RowChange {
    private final RowPlace place;
    private final byte[] diff;

    /** Creates the change of the row at {@code place}. Copies {@code diff}. */
    public RowChange(RowPlace place, byte[] diff) {
        this.place = place;
        this.diff = diff.clone();
    }

    public RowPlace place() {
        return place;
    }

    /** Returns a copy of the diff: the row before XOR the row after. */
    public byte[] diff() {
        return diff.clone();
    }

    /** Returns the changed row; {@code row} stays as it is. */
    byte[] applyTo(byte[] row) {
        byte[] changed = row.clone();
        for (int i = 0; i < changed.length; i++) {
            changed[i] ^= diff[i];
        }
        return changed;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RowChange that && place.equals(that.place) && Arrays.equals(diff, that.diff);
    }

    @Override
    public int hashCode() {
        return 31 * place.hashCode() + Arrays.hashCode(diff);
    }

    @Override
    public String toString() {
        return "RowChange[" + place + ", " + diff.length + " bytes]";
    }
}
