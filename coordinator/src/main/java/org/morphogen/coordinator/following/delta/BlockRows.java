package org.morphogen.coordinator.following.delta;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads the rows of one table for one block. Remembers rows, and which rows lack an item, so that neither is asked for twice.
 * The latter are at most as many as the block has candidate rows. Not thread-safe.
 */
public final class BlockRows implements RowReader {
    private final RecentRows known;
    private final RowReader reader;
    private final Set<PossibleRow> lacking = new HashSet<>();

    /**
     * Creates an empty cache.
     *
     * @param rowBytes length of each row
     * @param maxBytes maximum of memory that the rows may take; if a block needs more, some are read again
     * @param reader reads the rows that are not known
     */
    public BlockRows(int rowBytes, long maxBytes, RowReader reader) {
        this.known = new RecentRows(rowBytes, maxBytes);
        this.reader = reader;
    }

    @Override
    public List<byte[]> read(List<RowPlace> places) {
        return known.before(reader).read(places);
    }

    @Override
    public Map<RowPlace, byte[]> find(List<PossibleRow> rows) {
        Map<RowPlace, byte[]> found = new HashMap<>();
        List<PossibleRow> unknown = new ArrayList<>();
        for (PossibleRow row : rows) {
            known.get(row.place()).ifPresentOrElse(bytes -> found.put(row.place(), bytes), () -> {
                if (!lacking.contains(row)) {
                    unknown.add(row);
                }
            });
        }
        if (!unknown.isEmpty()) {
            Map<RowPlace, byte[]> read = reader.find(unknown);
            unknown.stream().filter(row -> !read.containsKey(row.place())).forEach(lacking::add);
            known.keep(read);
            found.putAll(read);
        }
        return found;
    }
}
