package org.morphogen.coordinator.building.cuckoo;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.placing.ItemPlacer;
import org.morphogen.placing.RowPositions;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowItem;

/**
 * Finds a row for every item of a new table whose rows hold several. Takes the items by descending size, and those of
 * one size by ascending number, and follows the rules of {@link ItemPlacer}. So the result depends on the items alone,
 * and both parties get the same table.
 *
 * <p>Contents are not needed, only their lengths. Set each item, which several threads may do at once; then call
 * {@link #place}; then ask for the row of each item.
 */
public final class BinsPlacement {
    private static final int ITEMS_PER_REPORT = 1 << 20;

    private final TableAddressing addressing;
    private final BinsN schema;
    private final RowPositions positions;
    private final NumberedRows rows;
    private final Watcher watcher;
    private final int items;

    /** Creates a placement of this many items in a table that has less than 2^31 rows in all its ways. */
    public BinsPlacement(TableAddressing addressing, BinsN schema, int items, Watcher watcher) {
        this.addressing = addressing;
        this.schema = schema;
        this.positions = new RowPositions(addressing);
        this.rows = new NumberedRows(
                items,
                Math.toIntExact(addressing.ways() * addressing.rowsPerWay()),
                schema.itemBytes(),
                watcher::compareContents);
        this.watcher = watcher;
        this.items = items;
    }

    /** Returns how many bytes of heap it takes to place this many items. */
    public static long heapBytes(long items, long rowsPerWay) {
        return NumberedRows.BYTES_PER_ITEM * items + NumberedRows.BYTES_PER_ROW * CandidateRows.WAYS * rowsPerWay;
    }

    /**
     * Sets the key and the length of the content of an item.
     *
     * @param item number of the item, from 0; numbers ascend as the keys do
     */
    public void set(int item, byte[] key, int contentBytes) {
        int bytes = RowItem.OVERHEAD_BYTES + contentBytes;
        if (bytes > schema.itemBytes()) {
            throw new IllegalArgumentException("content: does not fit into a row of " + schema.name());
        }
        rows.set(item, addressing.row(0, key), addressing.tag(key), bytes);
    }

    /**
     * Places the items, once, up to the first that finds no row: a table is built with another size or other seeds then,
     * and in a full table each further item would cost a long search. Returns that item's number, or empty if every item
     * has a row.
     */
    public OptionalInt place() {
        ItemPlacer<NumberedItem> placer = new ItemPlacer<>(positions, rows);
        List<Integer> unplaced = new ArrayList<>();
        int[] firstOfSize = linkBySize();
        int placed = 0;
        for (int size = schema.itemBytes(); size >= 0; size--) {
            int next = firstOfSize[size];
            while (next != NumberedRows.NONE) {
                int item = next;
                // Placing the item links it to others of its row instead.
                next = rows.next(item);
                placer.place(
                        rows.loose(item), loose -> unplaced.add(loose.item().number()));
                if (!unplaced.isEmpty()) {
                    return OptionalInt.of(unplaced.getFirst());
                }
                if (++placed % ITEMS_PER_REPORT == 0) {
                    watcher.placed(placed);
                }
            }
        }
        return OptionalInt.empty();
    }

    /** Links the items of each size in ascending order. Returns the first item of each size. */
    private int[] linkBySize() {
        int[] firstOfSize = new int[schema.itemBytes() + 1];
        Arrays.fill(firstOfSize, NumberedRows.NONE);
        for (int item = items - 1; item >= 0; item--) {
            int size = rows.bytes(item);
            rows.link(item, firstOfSize[size]);
            firstOfSize[size] = item;
        }
        return firstOfSize;
    }

    /** Returns the way of the row in which an item lies, if all found one. */
    public int way(int item) {
        return positions.way(rows.position(item));
    }

    /** Returns the number, within its way, of the row in which an item lies, if all found one. */
    public long row(int item) {
        return positions.row(rows.position(item));
    }

    /** Takes part in a placement. All calls come from the thread that called {@link BinsPlacement#place}. */
    public interface Watcher {
        /**
         * Compares the contents of two items as unsigned bytes. Called only for items of one row with equal tags, which
         * chance alone practically never makes.
         */
        int compareContents(int one, int other);

        /** Reports how many items have a row so far; called from time to time. */
        void placed(int items);
    }
}
