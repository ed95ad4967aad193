package org.morphogen.trie;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What was read so far under the keys of pieces, as it is before a block. Remembers which other keys were asked for, so
 * that they can be read together. Several threads may ask at once, but not while another one reads.
 */
final class KnownPieces {
    private final PieceReader reader;
    private final Map<PieceKey, List<byte[]>> items = new HashMap<>();
    private final Set<PieceKey> missing = ConcurrentHashMap.newKeySet();

    KnownPieces(PieceReader reader) {
        this.reader = reader;
    }

    /** Returns whether it is known what stands under a key; if not, the next {@link #read} finds out. */
    boolean has(PieceKey key) {
        boolean known = items.containsKey(key);
        if (!known) {
            missing.add(key);
        }
        return known;
    }

    /** Returns what stands under a key that was read. */
    List<byte[]> items(PieceKey key) {
        return items.getOrDefault(key, List.of());
    }

    /** Reads all that was asked for and is not known, in one call; returns whether there was anything to read. */
    boolean read() {
        if (missing.isEmpty()) {
            return false;
        }
        Map<PieceKey, List<byte[]>> read = reader.read(new HashSet<>(missing));
        missing.forEach(key -> items.put(key, read.getOrDefault(key, List.of())));
        missing.clear();
        return true;
    }
}
