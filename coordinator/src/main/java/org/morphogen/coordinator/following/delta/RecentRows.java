package org.morphogen.coordinator.following.delta;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Keeps the rows of one table that were needed last, so that they need not be read again. Not thread-safe. */
public final class RecentRows {
    /** Bytes that a row needs besides its content: array header, place, and entry in the map. */
    private static final int OVERHEAD_PER_ROW = 128;

    private static final float LOAD = 0.75f;

    private final int maxRows;
    /** Rows by their places, those that were needed last at the end. */
    private final Map<RowPlace, byte[]> rows = new LinkedHashMap<>(16, LOAD, true);

    /**
     * Creates an empty cache.
     *
     * @param rowBytes length of each row
     * @param maxBytes maximum of memory that the rows may take
     */
    public RecentRows(int rowBytes, long maxBytes) {
        this.maxRows = Math.toIntExact(maxBytes / (rowBytes + OVERHEAD_PER_ROW));
    }

    /** Returns a reader that asks {@code reader} only for rows that are not kept. */
    public RowReader before(RowReader reader) {
        return places -> read(places, reader);
    }

    /** Changes the rows that are kept as a block does. */
    public void apply(List<RowChange> changes) {
        for (RowChange change : changes) {
            rows.computeIfPresent(change.place(), (_, row) -> change.applyTo(row));
        }
    }

    /** Returns a row if it is kept. */
    Optional<byte[]> get(RowPlace place) {
        return Optional.ofNullable(rows.get(place));
    }

    /** Keeps further rows. */
    void keep(Map<RowPlace, byte[]> more) {
        rows.putAll(more);
        forgetOldest();
    }

    private List<byte[]> read(List<RowPlace> places, RowReader reader) {
        byte[][] found = new byte[places.size()][];
        List<RowPlace> missing = new ArrayList<>();
        for (int i = 0; i < found.length; i++) {
            byte[] row = rows.get(places.get(i));
            if (row == null) {
                missing.add(places.get(i));
            } else {
                found[i] = row;
            }
        }
        if (!missing.isEmpty()) {
            Iterator<byte[]> read = reader.read(missing).iterator();
            for (int i = 0; i < found.length; i++) {
                if (found[i] == null) {
                    found[i] = read.next();
                    rows.put(places.get(i), found[i]);
                }
            }
            forgetOldest();
        }
        return List.of(found);
    }

    private void forgetOldest() {
        Iterator<RowPlace> oldest = rows.keySet().iterator();
        while (rows.size() > maxRows) {
            oldest.next();
            oldest.remove();
        }
    }
}
