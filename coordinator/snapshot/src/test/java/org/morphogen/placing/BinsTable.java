package org.morphogen.placing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.LongStream;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.hash.Sha256;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowItem;
import org.morphogen.row.Seal;

/** A small table whose rows hold several items, as bytes in memory. Checks each row whenever it reads it. */
final class BinsTable implements RowSource, ItemRows<RowItem> {
    private final TableAddressing addressing;
    private final BinsN schema;
    private final RowPositions positions;
    private final Seal seal = new Seal();
    private final byte[][] rows;

    BinsTable(TableAddressing addressing, BinsN schema) {
        this.addressing = addressing;
        this.schema = schema;
        this.positions = new RowPositions(addressing);
        this.rows = new byte[Math.toIntExact(addressing.ways() * addressing.rowsPerWay())][schema.rowBytes()];
        LongStream.range(0, rows.length).forEach(position -> put(position, List.of()));
    }

    TableAddressing addressing() {
        return addressing;
    }

    RowPositions positions() {
        return positions;
    }

    /** Returns the number of rows in all ways. */
    int rows() {
        return rows.length;
    }

    BinsPlanner planner() {
        return new BinsPlanner(addressing, schema);
    }

    /** Returns a copy of the row at a position. */
    byte[] row(long position) {
        return rows[(int) position].clone();
    }

    /** Applies a planned block. */
    void apply(SortedMap<Long, byte[]> differences) {
        differences.forEach((position, difference) -> {
            for (int i = 0; i < difference.length; i++) {
                rows[position.intValue()][i] ^= difference[i];
            }
        });
    }

    /** Returns the SHA-256 of all rows, way by way. */
    String sha256() {
        byte[] all = new byte[rows.length * schema.rowBytes()];
        for (int i = 0; i < rows.length; i++) {
            System.arraycopy(rows[i], 0, all, i * schema.rowBytes(), schema.rowBytes());
        }
        return Sha256.of(all).hex();
    }

    @Override
    public List<byte[]> read(long[] wanted) {
        return Arrays.stream(wanted).mapToObj(this::row).toList();
    }

    /** Returns only the rows that have such an item. */
    @Override
    public Map<Long, byte[]> find(long[] wanted, long[] tags) {
        Map<Long, byte[]> found = new HashMap<>();
        for (int i = 0; i < wanted.length; i++) {
            long tag = tags[i];
            if (items(wanted[i]).stream().anyMatch(item -> item.tag() == tag)) {
                found.put(wanted[i], row(wanted[i]));
            }
        }
        return found;
    }

    @Override
    public int freeBytes(long position) {
        return schema.freeBytes(items(position));
    }

    @Override
    public List<RowItem> items(long position) {
        byte[] row = rows[(int) position];
        if (!seal.matches(positions.way(position), positions.row(position), row, 0, row.length)) {
            throw new AssertionError("row " + position + " has a wrong seal");
        }
        return schema.items(row).orElseThrow(() -> new AssertionError("row " + position + " is garbled"));
    }

    @Override
    public void add(long position, RowItem item) {
        List<RowItem> items = new ArrayList<>(items(position));
        items.add(item);
        put(position, items);
    }

    @Override
    public void remove(long position, RowItem item) {
        List<RowItem> items = new ArrayList<>(items(position));
        if (!items.remove(item)) {
            throw new AssertionError("row " + position + " lacks the item");
        }
        put(position, items);
    }

    private void put(long position, List<RowItem> items) {
        byte[] row = rows[(int) position];
        schema.encode(items, row, 0);
        seal.write(positions.way(position), positions.row(position), row, 0, row.length);
    }
}
