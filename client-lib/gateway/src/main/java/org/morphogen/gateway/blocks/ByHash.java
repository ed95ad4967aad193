package org.morphogen.gateway.blocks;

import java.util.LinkedHashMap;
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
    private final Predicate<V> mayGo;

    ByHash(int most) {
        this(most, _ -> true);
    }

    /** @param mayGo tells the values that go before all others */
    ByHash(int most, Predicate<V> mayGo) {
        this.most = most;
        this.mayGo = mayGo;
    }

    synchronized Optional<V> find(Bytes32 hash) {
        return Optional.ofNullable(values.get(hash));
    }

    synchronized V add(Bytes32 hash, V value) {
        values.put(hash, value);
        if (values.size() > most) {
            values.remove(values.entrySet().stream()
                    .filter(entry -> mayGo.test(entry.getValue()))
                    .findFirst()
                    .orElseGet(values::firstEntry)
                    .getKey());
        }
        return value;
    }
}
