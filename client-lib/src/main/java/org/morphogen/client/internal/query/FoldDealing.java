package org.morphogen.client.internal.query;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.morphogen.addressing.Folds;

/** Deals rows to the keys of folds, so that no fold has two rows of a stripe. */
final class FoldDealing {
    private FoldDealing() {}

    /**
     * Returns the row of each key. Equal rows share a key, and a stripe's rows beyond one for each fold are misfits. Random rows
     * take the keys that are left, so that decoding is always the same work.
     *
     * @param wanted in random order, at most one for each key
     */
    static long[] rowsOfKeys(long[] wanted, Folds folds, long rowsPerWay, RandomGenerator random) {
        Map<Integer, Set<Long>> stripes = new LinkedHashMap<>();
        for (int offered = 0, taken = 0; taken < folds.keys(); offered++) {
            long row = offered < wanted.length ? wanted[offered] : random.nextLong(rowsPerWay);
            Set<Long> stripe = stripes.computeIfAbsent(folds.rotationOf(row), rotation -> new LinkedHashSet<>());
            if (stripe.size() < folds.folds() && stripe.add(row)) {
                taken++;
            }
        }
        // Consecutive keys are in different folds. A party that lies about a row has to guess which.
        List<Set<Long>> order = new ArrayList<>(stripes.values());
        Collections.shuffle(order, random);
        return order.stream().flatMap(Set::stream).mapToLong(Long::longValue).toArray();
    }
}
