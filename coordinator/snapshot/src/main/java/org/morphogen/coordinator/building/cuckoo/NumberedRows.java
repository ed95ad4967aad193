package org.morphogen.coordinator.building.cuckoo;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntBinaryOperator;
import org.morphogen.placing.ItemRows;
import org.morphogen.placing.LooseItem;

/**
 * The rows of a table whose items are known by their numbers, without contents. Each item is linked to the next one in
 * its row; an item without a row can be linked to any other. Needs {@value #BYTES_PER_ITEM} bytes of heap for each item
 * and {@value #BYTES_PER_ROW} for each row. Not thread-safe, but threads may {@link #set} different items.
 */
final class NumberedRows implements ItemRows<NumberedItem> {
    static final int BYTES_PER_ITEM = 18;
    static final int BYTES_PER_ROW = 6;

    /** Stands in place of an item's number if there is none. */
    static final int NONE = -1;

    private final long[] tags;
    private final short[] sizes;
    private final int[] next;
    /** The position of an item's row; the item's row in way 0 if it has no row. */
    private final int[] places;

    private final int[] firstItems;
    private final short[] freeBytes;
    private final Comparator<NumberedItem> order;

    /**
     * Creates empty rows.
     *
     * @param rowBytes bytes of items that a row holds, at most 32767
     * @param compareContents compares the contents of two items with equal tags, given their numbers
     */
    NumberedRows(int items, int rows, int rowBytes, IntBinaryOperator compareContents) {
        this.tags = new long[items];
        this.sizes = new short[items];
        this.next = new int[items];
        this.places = new int[items];
        this.firstItems = new int[rows];
        this.freeBytes = new short[rows];
        this.order = Comparator.comparing(NumberedItem::tag, Long::compareUnsigned)
                .thenComparing((one, other) -> compareContents.applyAsInt(one.number(), other.number()));
        Arrays.fill(firstItems, NONE);
        Arrays.fill(freeBytes, (short) rowBytes);
    }

    /** Sets an item that lies in no row. */
    void set(int item, long firstRow, long tag, int bytes) {
        tags[item] = tag;
        sizes[item] = (short) bytes;
        places[item] = (int) firstRow;
    }

    int bytes(int item) {
        return sizes[item];
    }

    NumberedItem item(int number) {
        return new NumberedItem(number, tags[number], sizes[number]);
    }

    /** Returns an item that lies in no row, ready to be placed. */
    LooseItem<NumberedItem> loose(int number) {
        return new LooseItem<>(places[number], item(number));
    }

    /** Returns the position of the row in which an item lies. */
    int position(int item) {
        return places[item];
    }

    /** Returns the number of the item to which this one is linked, or {@link #NONE}. */
    int next(int item) {
        return next[item];
    }

    /** Links an item that lies in no row to another one, or to {@link #NONE}. */
    void link(int item, int nextItem) {
        next[item] = nextItem;
    }

    @Override
    public int freeBytes(long position) {
        return freeBytes[(int) position];
    }

    @Override
    public List<NumberedItem> items(long position) {
        List<NumberedItem> items = new ArrayList<>();
        for (int number = firstItems[(int) position]; number != NONE; number = next[number]) {
            items.add(item(number));
        }
        items.sort(order);
        return items;
    }

    @Override
    public void add(long position, NumberedItem item) {
        int row = (int) position;
        next[item.number()] = firstItems[row];
        firstItems[row] = item.number();
        places[item.number()] = row;
        freeBytes[row] -= (short) item.bytes();
    }

    @Override
    public void remove(long position, NumberedItem item) {
        int row = (int) position;
        if (firstItems[row] == item.number()) {
            firstItems[row] = next[item.number()];
        } else {
            int before = firstItems[row];
            while (next[before] != item.number()) {
                before = next[before];
            }
            next[before] = next[item.number()];
        }
        freeBytes[row] += (short) item.bytes();
    }
}
