package org.morphogen.placing;

import org.morphogen.row.TaggedItem;

/**
 * An item that lies in no row. Its row in way 0 and its tag tell in which rows it may lie.
 *
 * @param firstRow the item's row in way 0
 */
public record LooseItem<T extends TaggedItem>(long firstRow, T item) {
    /** Returns a text without the item's place. */
    @Override
    public String toString() {
        return "LooseItem[" + item.bytes() + " bytes]";
    }
}
