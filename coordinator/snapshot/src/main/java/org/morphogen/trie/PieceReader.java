package org.morphogen.trie;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads pieces of tries as they are before a block. A call may go to other machines, so callers make few large ones. */
@FunctionalInterface
public interface PieceReader {
    /**
     * Returns what stands under these keys. That is a list, because items of other keys can have the same tag; the
     * caller finds the right one by its hash. Keys under which nothing stands may be missing or have an empty list.
     */
    Map<PieceKey, List<byte[]>> read(Set<PieceKey> keys);
}
