package org.morphogen.client.internal.query;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The sizes that batches of lookups have: 1, 8, 32, and multiples of 128. Random keys fill a batch up, so the parties do not
 * learn how many accounts a wallet has.
 */
public final class BatchSizes {
    private static final List<Integer> SMALL = List.of(0, 1, 8, 32);
    private static final int LARGE = 128;

    private BatchSizes() {}

    /** Returns the size of a batch for the given number of keys. */
    public static int sizeFor(int keys) {
        return SMALL.stream().filter(small -> small >= keys).findFirst().orElse((keys + LARGE - 1) / LARGE * LARGE);
    }

    /** Returns a list that begins with these keys and has one of the sizes. */
    public static <T> List<T> filledUp(List<T> keys, Supplier<? extends T> random) {
        int size = sizeFor(keys.size());
        List<T> filled = new ArrayList<>(keys);
        while (filled.size() < size) {
            filled.add(random.get());
        }
        return filled;
    }
}
