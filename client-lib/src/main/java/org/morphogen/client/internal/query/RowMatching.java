package org.morphogen.client.internal.query;

import com.google.common.primitives.Ints;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.morphogen.addressing.Lanes;

/** Gives each row a key that scans it, by augmenting paths. Secret; used once. */
final class RowMatching {
    /** In place of the key of a row that has got none. */
    static final int MISFIT = -1;

    private final Map<Long, List<Integer>> candidates = new LinkedHashMap<>();
    private final Map<Integer, Long> rowOfKey = new HashMap<>();

    private RowMatching() {}

    /**
     * Returns the key of each row; equal rows share one. Rows and lanes are taken in random order, so that a party that lies
     * about a row has to guess its key.
     */
    static int[] keysOf(long[] rows, Lanes lanes, RandomGenerator random) {
        RowMatching matching = new RowMatching();
        for (long row : rows) {
            List<Integer> keys = new ArrayList<>(Ints.asList(lanes.keysOf(row)));
            Collections.shuffle(keys, random);
            matching.candidates.put(row, keys);
        }
        List<Long> order = new ArrayList<>(matching.candidates.keySet());
        Collections.shuffle(order, random);
        order.forEach(row -> matching.place(row, new BitSet()));
        Map<Long, Integer> keyOfRow = new HashMap<>();
        matching.rowOfKey.forEach((key, row) -> keyOfRow.put(row, key));
        return Arrays.stream(rows)
                .mapToInt(row -> keyOfRow.getOrDefault(row, MISFIT))
                .toArray();
    }

    private boolean place(long row, BitSet tried) {
        List<Integer> keys = Objects.requireNonNull(candidates.get(row));
        for (int key : keys) {
            if (rowOfKey.putIfAbsent(key, row) == null) {
                return true;
            }
        }
        for (int key : keys) {
            if (!tried.get(key)) {
                tried.set(key);
                if (place(Objects.requireNonNull(rowOfKey.get(key)), tried)) {
                    rowOfKey.put(key, row);
                    return true;
                }
            }
        }
        return false;
    }
}
