package org.morphogen.coordinator.following.delta;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Reads rows of one table as they are at the parent epoch, that is, before the planned block. A call may need a network
 * round trip, so callers should make few calls with many rows each.
 */
@FunctionalInterface
public interface RowReader {
    /** Maximum number of rows that one call may request. */
    int MAX_PLACES = 1 << 13;

    /**
     * Returns the rows at these places, in their order. The arrays may be shared: nobody modifies them.
     *
     * @param places 1 to {@link #MAX_PLACES}, without duplicates
     */
    List<byte[]> read(List<RowPlace> places);

    /**
     * Returns those of these rows that have an item with the tag, by their places; maybe others too. Like those of
     * {@link #read}, the arrays may be shared.
     *
     * @param rows 1 to {@link #MAX_PLACES}, without duplicates
     */
    default Map<RowPlace, byte[]> find(List<PossibleRow> rows) {
        List<RowPlace> places = rows.stream().map(PossibleRow::place).distinct().toList();
        Iterator<byte[]> read = read(places).iterator();
        Map<RowPlace, byte[]> found = new HashMap<>();
        places.forEach(place -> found.put(place, read.next()));
        return found;
    }
}
