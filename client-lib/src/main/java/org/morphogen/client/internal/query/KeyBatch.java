package org.morphogen.client.internal.query;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.morphogen.addressing.LaneChoice;
import org.morphogen.client.lookup.LookupKey;
import org.morphogen.dpf.DpfKey;
import org.morphogen.dpf.DpfKeyCodec;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.dpf.DpfKeyPair;

/**
 * The DPF keys of the lookups in one message, generated once: one key pair per lookup and way, or those of some lanes. A
 * retry sends the same bytes. Secret and immutable.
 */
final class KeyBatch {
    private final List<Target> targets;
    private final int lanes;
    /** By way, the key of each lookup. */
    private final List<int[]> keyOf;
    /** Encoded DPF keys, indexed by party, way and key. */
    private final List<List<List<ByteString>>> encoded = List.of(new ArrayList<>(), new ArrayList<>());

    private KeyBatch(
            TableQueryPlan plan,
            List<Target> targets,
            int lanes,
            int keys,
            List<int[]> keyOf,
            DpfKeyGenerator generator) {
        this.targets = targets;
        this.lanes = lanes;
        this.keyOf = keyOf;
        for (int way = 0; way < keyOf.size(); way++) {
            List<DpfKeyPair> pairs = Arrays.stream(rowsOfKeys(way, keys))
                    .mapToObj(row -> row < 0
                            ? generator.generate(plan.domain(), 0, 0, 0)
                            : generator.generate(plan.domain(), row))
                    .toList();
            encoded.get(0).add(pairs.stream().map(pair -> encode(pair.party0())).toList());
            encoded.get(1).add(pairs.stream().map(pair -> encode(pair.party1())).toList());
        }
    }

    /**
     * Generates new DPF keys that select the rows of these lookup keys. The caller has checked that the lookup keys'
     * lengths fit the table.
     */
    static KeyBatch generate(TableQueryPlan plan, List<LookupKey> keys, DpfKeyGenerator generator) {
        List<int[]> inOrder = Collections.nCopies(
                plan.addressing().ways(), IntStream.range(0, keys.size()).toArray());
        return new KeyBatch(plan, targets(plan, keys), 0, keys.size(), inOrder, generator);
    }

    /** Generates keys in lanes. Those that no row is matched to select nothing. */
    static KeyBatch inLanes(
            TableQueryPlan plan,
            List<LookupKey> keys,
            LaneChoice choice,
            DpfKeyGenerator generator,
            RandomGenerator random) {
        List<Target> targets = targets(plan, keys);
        List<int[]> keyOf = IntStream.range(0, plan.addressing().ways())
                .mapToObj(way -> RowMatching.keysOf(
                        targets.stream().mapToLong(target -> target.row(way)).toArray(),
                        plan.addressing()
                                .lanes(
                                        way,
                                        choice.lanes(),
                                        choice.keysPerLane(),
                                        plan.schema().rowBytes()),
                        random))
                .toList();
        return new KeyBatch(plan, targets, choice.lanes(), choice.lanes() * choice.keysPerLane(), keyOf, generator);
    }

    private static List<Target> targets(TableQueryPlan plan, List<LookupKey> keys) {
        return keys.stream()
                .map(key -> new Target(plan.addressing(), key.secretBytes()))
                .toList();
    }

    private static ByteString encode(DpfKey key) {
        return ByteString.copyFrom(DpfKeyCodec.encode(key));
    }

    /** Returns the row that each key of a way selects; -1 for none. */
    long[] rowsOfKeys(int way) {
        return rowsOfKeys(way, size());
    }

    private long[] rowsOfKeys(int way, int keys) {
        long[] rows = new long[keys];
        Arrays.fill(rows, -1);
        for (int lookup = 0; lookup < targets.size(); lookup++) {
            if (keyOf(way, lookup) != RowMatching.MISFIT) {
                rows[keyOf(way, lookup)] = targets.get(lookup).row(way);
            }
        }
        return rows;
    }

    /** Returns the number of keys of each way. */
    int size() {
        return keys(0, 0).size();
    }

    /** Returns the number of lanes; 0 without. */
    int lanes() {
        return lanes;
    }

    /** Returns the key that fetches a lookup's row, or {@link RowMatching#MISFIT}. */
    int keyOf(int way, int lookup) {
        return keyOf.get(way)[lookup];
    }

    /** Returns the encoded DPF keys for one party and one way. */
    List<ByteString> keys(int party, int way) {
        return encoded.get(party).get(way);
    }

    /** Returns the rows that the client looks for, one target per lookup. */
    List<Target> targets() {
        return targets;
    }
}
