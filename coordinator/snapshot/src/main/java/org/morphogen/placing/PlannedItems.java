package org.morphogen.placing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.morphogen.failure.FailureReason;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowItem;
import org.morphogen.row.Seal;

/**
 * The items in the rows of a table while a block is planned: those from before the block, except where the plan has
 * changed them. Caches unchanged rows; a full cache is emptied, and rows are read again when they are needed. Not
 * thread-safe.
 */
final class PlannedItems implements ItemRows<RowItem> {
    private final RowPositions positions;
    private final BinsN schema;
    private final RowSource source;
    private final int cacheableRows;
    private final Seal seal = new Seal();
    private final Map<Long, Row> unchanged = new HashMap<>();
    private final Map<Long, Row> changed = new HashMap<>();

    PlannedItems(RowPositions positions, BinsN schema, RowSource source, int cacheableRows) {
        this.positions = positions;
        this.schema = schema;
        this.source = source;
        this.cacheableRows = cacheableRows;
    }

    /** Returns how many unchanged rows fit into the cache. Nobody should announce more rows than these at once. */
    int cacheableRows() {
        return cacheableRows;
    }

    @Override
    public int freeBytes(long position) {
        return row(position).freeBytes;
    }

    @Override
    public List<RowItem> items(long position) {
        return row(position).now;
    }

    @Override
    public void add(long position, RowItem item) {
        List<RowItem> items = new ArrayList<>(items(position));
        items.add(item);
        items.sort(null);
        change(position, items);
    }

    @Override
    public void remove(long position, RowItem item) {
        List<RowItem> items = new ArrayList<>(items(position));
        items.remove(item);
        change(position, items);
    }

    @Override
    public void expect(long[] wanted) {
        long[] missing = missing(wanted);
        if (missing.length > cacheableRows - unchanged.size()) {
            unchanged.clear();
            missing = missing(wanted);
        }
        if (missing.length > 0) {
            read(missing);
        }
    }

    /**
     * Reads the rows in which these items are, as far as they are not known. Afterwards, and until other rows are read,
     * a candidate row of such an item lacks the item unless {@link #isKnown}. Nobody should look for more items at once than
     * fit into the cache with all their candidate rows.
     */
    void find(List<LooseItem<RowItem>> items) {
        if (items.size() * positions.ways() > cacheableRows - unchanged.size()) {
            unchanged.clear();
        }
        List<Long> rows = new ArrayList<>();
        List<Long> tags = new ArrayList<>();
        for (LooseItem<RowItem> item : items) {
            long tag = item.item().tag();
            for (long candidate : positions.candidates(item.firstRow(), tag)) {
                if (!isKnown(candidate)) {
                    rows.add(candidate);
                    tags.add(tag);
                }
            }
        }
        if (!rows.isEmpty()) {
            source.find(longs(rows), longs(tags)).forEach(this::keep);
        }
    }

    /** Returns whether it is known what a row has. */
    boolean isKnown(long position) {
        return known(position).isPresent();
    }

    private static long[] longs(List<Long> values) {
        return values.stream().mapToLong(Long::longValue).toArray();
    }

    private void keep(long position, byte[] row) {
        List<RowItem> items = decode(position, row);
        unchanged.put(position, new Row(row, items, schema.freeBytes(items)));
    }

    /** Returns the differences between the rows before the block and now, without rows that are as before. */
    SortedMap<Long, byte[]> differences() {
        SortedMap<Long, byte[]> differences = new TreeMap<>();
        changed.forEach((position, row) -> {
            byte[] difference = encode(position, row.now);
            if (!Arrays.equals(row.before, difference)) {
                for (int i = 0; i < difference.length; i++) {
                    difference[i] ^= row.before[i];
                }
                differences.put(position, difference);
            }
        });
        return differences;
    }

    private Row row(long position) {
        return known(position).orElseGet(() -> {
            expect(new long[] {position});
            return known(position).orElseThrow();
        });
    }

    private Optional<Row> known(long position) {
        return Optional.ofNullable(changed.get(position)).or(() -> Optional.ofNullable(unchanged.get(position)));
    }

    private void change(long position, List<RowItem> items) {
        changed.put(position, new Row(row(position).before, items, schema.freeBytes(items)));
        unchanged.remove(position);
    }

    private long[] missing(long[] wanted) {
        return LongStream.of(wanted)
                .filter(position -> known(position).isEmpty())
                .distinct()
                .toArray();
    }

    private void read(long[] missing) {
        List<byte[]> rows = source.read(missing);
        if (rows.size() != missing.length) {
            throw FailureReason.INTERNAL.because(
                    "Asked for " + missing.length + " rows, the source gave " + rows.size() + ".");
        }
        for (int i = 0; i < missing.length; i++) {
            keep(missing[i], rows.get(i));
        }
    }

    private List<RowItem> decode(long position, byte[] row) {
        return schema.items(row)
                .filter(items -> seal.matches(positions.way(position), positions.row(position), row, 0, row.length))
                .orElseThrow(() -> FailureReason.SNAPSHOT_INVALID.because(
                        "A node returned a damaged row: its items or its seal are wrong."));
    }

    private byte[] encode(long position, List<RowItem> items) {
        byte[] row = new byte[schema.rowBytes()];
        schema.encode(items, row, 0);
        seal.write(positions.way(position), positions.row(position), row, 0, row.length);
        return row;
    }

    /** The bytes of a row before the block, its items now, and how many more bytes of items fit into it. */
    @SuppressWarnings("ArrayRecordComponent") // Rows are never compared.
    private record Row(byte[] before, List<RowItem> now, int freeBytes) {}
}
