package org.morphogen.gateway.state;

import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The leaves that one request has looked for in the cache in vain: at most a wave's worth. All callers share the cache,
 * and a caller's code can tell a cached leaf from a placeholder. Without a limit, one call could test thousands of
 * accounts for those that the user has read. Holds private data.
 */
final class Misses {
    /**
     * How many of a request's missing leaves may bear on when and how it is served. If all did, a request for thousands
     * would tell its caller after one wave whether any of them is cached.
     */
    static final int MAX_COUNTED = 32;

    /** The capacity of a large wave with code. */
    private static final Map<Leaf.Kind, Integer> WAVE =
            Map.of(Leaf.Kind.ACCOUNT, 16, Leaf.Kind.SLOT, MAX_COUNTED, Leaf.Kind.CODE, 8);

    private final Map<Leaf.Kind, Set<Leaf>> byKind = new EnumMap<>(Leaf.Kind.class);

    /** Returns what is cached, or nothing if the request has had its misses of this kind. */
    Optional<Value> probe(Leaf leaf, Function<Leaf, Optional<Value>> find) {
        Set<Leaf> misses = byKind.computeIfAbsent(leaf.kind(), _ -> new HashSet<>());
        if (misses.size() >= WAVE.getOrDefault(leaf.kind(), 0)) {
            return Optional.empty();
        }
        Optional<Value> found = find.apply(leaf);
        if (found.isEmpty()) {
            misses.add(leaf);
        }
        return found;
    }
}
