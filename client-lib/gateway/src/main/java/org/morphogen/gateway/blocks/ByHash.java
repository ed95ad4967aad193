package org.morphogen.gateway.blocks;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import org.morphogen.hash.Bytes32;

/**
 * Keeps the values that were added last, by block hash. Reading changes nothing, so what has to be fetched again does not tell
 * what was of interest. Thread-safe.
 */
final class ByHash<V> {
    private final SequencedMap<Bytes32, V> values = new LinkedHashMap<>();
    private final int most;

    ByHash(int most) {
        this.most = most;
    }

    synchronized Optional<V> find(Bytes32 hash) {
        return Optional.ofNullable(values.get(hash));
    }

    synchronized V add(Bytes32 hash, V value) {
        values.put(hash, value);
        if (values.size() > most) {
            values.pollFirstEntry();
        }
        return value;
    }

    /** Returns the values, oldest first. */
    synchronized List<V> all() {
        return List.copyOf(values.values());
    }

    synchronized void removeIf(Predicate<V> goes) {
        values.values().removeIf(goes);
    }
}
