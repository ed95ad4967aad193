package org.morphogen.placing;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.row.RowItem;

/** Keys with contents of random length, and random blocks that change them. */
final class RandomItems {
    private final Random random;
    private final int maxContentBytes;
    private final Map<Integer, byte[]> contents = new HashMap<>();
    private int nextKey;

    RandomItems(long seed, int maxContentBytes) {
        this.random = new Random(seed);
        this.maxContentBytes = maxContentBytes;
    }

    /** Returns a block that adds keys, and changes and removes others. */
    List<ItemEdit> block(int added, int changed, int removed) {
        List<Integer> keys = new ArrayList<>(contents.keySet());
        Collections.shuffle(keys, random);
        List<ItemEdit> edits = new ArrayList<>();
        for (int key : keys.subList(0, Math.min(keys.size(), changed + removed))) {
            edits.add(edit(key, edits.size() < changed ? Optional.of(randomContent()) : Optional.empty()));
        }
        for (int i = 0; i < added; i++) {
            edits.add(edit(nextKey++, Optional.of(randomContent())));
        }
        return edits;
    }

    int count() {
        return contents.size();
    }

    /** Returns the items of all keys. */
    List<LooseItem<RowItem>> all(TableAddressing addressing) {
        List<LooseItem<RowItem>> items = new ArrayList<>();
        contents.forEach((key, content) -> items.add(
                new LooseItem<>(addressing.row(0, key(key)), new RowItem(addressing.tag(key(key)), content))));
        return items;
    }

    private ItemEdit edit(int key, Optional<byte[]> after) {
        Optional<byte[]> before = Optional.ofNullable(contents.remove(key));
        after.ifPresent(content -> contents.put(key, content));
        return new ItemEdit(key(key), before, after);
    }

    private byte[] randomContent() {
        byte[] content = new byte[random.nextInt(maxContentBytes + 1)];
        random.nextBytes(content);
        return content;
    }

    private static byte[] key(int key) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(key).array();
    }
}
