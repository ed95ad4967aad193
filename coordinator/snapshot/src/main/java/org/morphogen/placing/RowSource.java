package org.morphogen.placing;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** Reads the rows of one table as they are before a block. */
@FunctionalInterface
public interface RowSource {
    /**
     * Returns the rows at these positions, in their order, each in an array that the source does not change. A call may
     * take a network round trip. The same row may be requested by several calls.
     *
     * @param positions any number of rows, each once, as {@link RowPositions} numbers them
     */
    List<byte[]> read(long[] positions);

    /**
     * Returns, by their positions, those of these rows that have an item with the tag of the same index; maybe others too. A
     * source that can tell without reading whole rows saves most of the work here, since an item is in one of its candidate
     * rows only.
     */
    default Map<Long, byte[]> find(long[] positions, long[] tags) {
        long[] distinct = LongStream.of(positions).distinct().toArray();
        List<byte[]> rows = read(distinct);
        Map<Long, byte[]> found = new HashMap<>();
        for (int i = 0; i < distinct.length; i++) {
            found.put(distinct[i], rows.get(i));
        }
        return found;
    }
}
