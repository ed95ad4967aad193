package org.morphogen.bench.wallet;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.morphogen.bench.wave.Table;

/**
 * Groups the queries to one node into waves, by the order of their tables. Waves may overlap, and a wave may have several
 * queries for the slots' branches. Thread-safe.
 */
final class WaveLog {
    private final LongSupplier nanos;
    private final List<Entry> waves = new ArrayList<>();

    private static final class Entry {
        private final Map<Table, Integer> keys = new EnumMap<>(Table.class);
        private int unanswered;
        private long answeredAt;

        boolean has(Table table) {
            return keys.containsKey(table);
        }

        /** Capacities are powers of two, and lanes have fewer than two keys for a lookup. The code here is too little for lanes. */
        SeenWave seen() {
            return new SeenWave(
                    Integer.highestOneBit(keys.getOrDefault(Table.ACCOUNT_GROUPS, 0)),
                    Integer.highestOneBit(keys.getOrDefault(Table.SLOT_GROUPS, 0)),
                    keys.getOrDefault(Table.CODE, 0));
        }
    }

    WaveLog(LongSupplier nanos) {
        this.nanos = nanos;
    }

    synchronized void clear() {
        waves.clear();
    }

    /** Notes a query with this number of keys for each way, and returns what notes its answer. */
    synchronized Runnable query(Table table, int keys) {
        Entry wave = waveOf(table).orElseGet(() -> {
            waves.add(new Entry());
            return waves.getLast();
        });
        wave.keys.merge(table, keys, Integer::sum);
        wave.unanswered++;
        return () -> answered(wave);
    }

    private synchronized void answered(Entry wave) {
        wave.unanswered--;
        wave.answeredAt = nanos.getAsLong();
    }

    private Optional<Entry> waveOf(Table table) {
        Stream<Entry> newestFirst = waves.reversed().stream();
        return switch (table) {
            case ACCOUNT_BRANCHES -> Optional.empty();
            case SLOT_BRANCHES ->
                newestFirst
                        .limit(1)
                        .filter(wave -> !wave.has(Table.ACCOUNT_GROUPS) && !wave.has(Table.SLOT_GROUPS))
                        .findFirst();
            case ACCOUNT_GROUPS -> dueFor(table, Table.ACCOUNT_BRANCHES);
            case SLOT_GROUPS -> dueFor(table, Table.SLOT_BRANCHES);
            case CODE ->
                newestFirst.filter(wave -> wave.has(Table.ACCOUNT_GROUPS)).findFirst();
        };
    }

    private Optional<Entry> dueFor(Table groups, Table branches) {
        return waves.stream()
                .filter(wave -> wave.has(branches) && !wave.has(groups))
                .findFirst();
    }

    /** Returns the waves since the log was cleared, for a wallet that had its answer at this time. */
    synchronized Traffic traffic(long answeredAt, ToDoubleFunction<Table> bytes) {
        List<SeenWave> awaited = waves.stream()
                .filter(wave -> wave.unanswered == 0 && wave.answeredAt - answeredAt <= 0)
                .map(Entry::seen)
                .toList();
        return new Traffic(
                waves.stream().map(Entry::seen).toList(),
                awaited,
                awaited.stream().mapToDouble(wave -> wave.scans(bytes)).sum());
    }
}
