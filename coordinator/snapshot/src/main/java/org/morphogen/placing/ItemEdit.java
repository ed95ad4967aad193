package org.morphogen.placing;

import java.util.Arrays;
import java.util.Optional;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.row.RowItem;

/** What a block does to one key of a table whose rows hold several items. Ordered by key, as unsigned bytes. */
public final class ItemEdit implements Comparable<ItemEdit> {
    private final byte[] key;
    private final Optional<byte[]> before;
    private final Optional<byte[]> after;

    /**
     * Creates the edit of a key. Nobody may modify the arrays afterwards.
     *
     * @param before what the table has under the key before the block; empty for a new key. The key's tag is not enough
     *     to find the item, because anybody can search for two keys that share tag and rows.
     * @param after what the table has under the key after the block; empty if the key is removed
     */
    public ItemEdit(byte[] key, Optional<byte[]> before, Optional<byte[]> after) {
        this.key = key;
        this.before = before;
        this.after = after;
    }

    /** Returns the key's item before the block. */
    Optional<LooseItem<RowItem>> before(TableAddressing addressing) {
        return before.map(content -> item(addressing, content));
    }

    /** Returns the key's item after the block. */
    Optional<LooseItem<RowItem>> after(TableAddressing addressing) {
        return after.map(content -> item(addressing, content));
    }

    private LooseItem<RowItem> item(TableAddressing addressing, byte[] content) {
        return new LooseItem<>(addressing.row(0, key), new RowItem(addressing.tag(key), content));
    }

    @Override
    public int compareTo(ItemEdit other) {
        return Arrays.compareUnsigned(key, other.key);
    }
}
