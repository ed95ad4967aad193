package org.morphogen.trie;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Divides work on many leaves below a branch among threads: hashing pieces takes most of the time of a block. */
final class PartsBelow {
    private static final int LEAST_LEAVES = 64;

    private PartsBelow() {}

    /**
     * Returns the parts, by the nibble that leads to them.
     *
     * @param leaves the number of leaves in all parts; several threads receive the parts if these are many
     */
    static <T> Stream<Map.Entry<Integer, List<T>>> of(Map<Integer, List<T>> parts, int leaves) {
        Stream<Map.Entry<Integer, List<T>>> stream = parts.entrySet().stream();
        return leaves < LEAST_LEAVES ? stream : stream.parallel();
    }
}
