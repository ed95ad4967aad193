package org.morphogen.client.internal.query;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.morphogen.addressing.Folds;
import org.morphogen.addressing.LaneChoice;
import org.morphogen.addressing.Lanes;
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
    private final Optional<Folds> folds;
    private final int answerBytes;
    private final List<Assignment> ways;
    /** Encoded DPF keys, indexed by party, way and key. */
    private final List<List<List<ByteString>>> encoded = List.of(new ArrayList<>(), new ArrayList<>());

    /** Which key of a way fetches what. */
    static final class Assignment {
        /** The key of each lookup, or {@link RowMatching#MISFIT}. */
        final int[] keyOf;
        /** The row that each key selects; -1 for none. */
        final long[] rowOf;

        private Assignment(int[] keyOf, long[] rowOf) {
            this.keyOf = keyOf;
            this.rowOf = rowOf;
        }
    }

    /** @param assign is given a way and the lookups' rows in it */
    private KeyBatch(
            TableQueryPlan plan,
            List<LookupKey> keys,
            int lanes,
            Optional<Folds> folds,
            DpfKeyGenerator generator,
            BiFunction<Integer, long[], Assignment> assign) {
        this.targets = keys.stream()
                .map(key -> new Target(plan.addressing(), key.secretBytes()))
                .toList();
        this.lanes = lanes;
        this.folds = folds;
        this.answerBytes = folds.map(Folds::answerBytes).orElse(plan.schema().rowBytes());
        this.ways = IntStream.range(0, plan.addressing().ways())
                .mapToObj(way -> assign.apply(
                        way,
                        targets.stream().mapToLong(target -> target.row(way)).toArray()))
                .toList();
        for (Assignment way : ways) {
            List<DpfKeyPair> pairs = Arrays.stream(way.rowOf)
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
        int[] inOrder = IntStream.range(0, keys.size()).toArray();
        return new KeyBatch(plan, keys, 0, Optional.empty(), generator, (way, rows) -> new Assignment(inOrder, rows));
    }

    /** Generates keys in lanes. Those that no row is matched to select nothing. */
    static KeyBatch inLanes(
            TableQueryPlan plan,
            List<LookupKey> keys,
            LaneChoice choice,
            DpfKeyGenerator generator,
            RandomGenerator random) {
        return new KeyBatch(plan, keys, choice.lanes(), Optional.empty(), generator, (way, rows) -> {
            Lanes lanes = plan.addressing()
                    .lanes(
                            way,
                            choice.lanes(),
                            choice.keysPerLane(),
                            plan.schema().rowBytes());
            int[] keyOf = RowMatching.keysOf(rows, lanes, random);
            long[] rowOf = new long[lanes.keys()];
            Arrays.fill(rowOf, -1);
            IntStream.range(0, rows.length)
                    .filter(lookup -> keyOf[lookup] != RowMatching.MISFIT)
                    .forEach(lookup -> rowOf[keyOf[lookup]] = rows[lookup]);
            return new Assignment(keyOf, rowOf);
        });
    }

    /** Generates keys in folds. Each selects a row. */
    static KeyBatch inFolds(
            TableQueryPlan plan, List<LookupKey> keys, Folds folds, DpfKeyGenerator generator, RandomGenerator random) {
        return new KeyBatch(plan, keys, 0, Optional.of(folds), generator, (way, rows) -> {
            long[] rowOf = FoldDealing.rowsOfKeys(rows, folds, plan.addressing().rowsPerWay(), random);
            return new Assignment(
                    Arrays.stream(rows)
                            .mapToInt(row -> Longs.indexOf(rowOf, row))
                            .toArray(),
                    rowOf);
        });
    }

    private static ByteString encode(DpfKey key) {
        return ByteString.copyFrom(DpfKeyCodec.encode(key));
    }

    List<Assignment> ways() {
        return ways;
    }

    /** Returns the number of keys of each way. */
    int size() {
        return keys(0, 0).size();
    }

    /** Returns the number of lanes; 0 without. */
    int lanes() {
        return lanes;
    }

    Optional<Folds> folds() {
        return folds;
    }

    /** Returns the length of a node's answer for one way. */
    int wayBytes() {
        return size() * answerBytes;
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
