package org.morphogen.placing;

import java.util.List;
import org.morphogen.row.TaggedItem;

/**
 * The rows of a table, as an {@link ItemPlacer} reads and changes them. Rows are named by their {@linkplain
 * RowPositions position}.
 */
public interface ItemRows<T extends TaggedItem> {
    /** Returns how many more bytes of items fit into the row. */
    int freeBytes(long position);

    /** Returns the row's items as they are now: by ascending tag, as unsigned numbers, and equal tags by content. */
    List<T> items(long position);

    /** Adds an item to a row that has room for it. */
    void add(long position, T item);

    /** Removes an item from the row in which it lies. */
    void remove(long position, T item);

    /**
     * Announces rows that are read next. If reading a row takes a network round trip, this is the moment to read all of
     * them together.
     */
    default void expect(long[] positions) {}
}
