package org.morphogen.coordinator.following.delta;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.row.RowTag;

/**
 * A simple implementation of the planner's rules: it holds the whole table, applies each change at once and stores
 * whole paths.
 */
final class ReferencePlan {
    private final TestTable before;
    private final TestTable now;
    private final SortedMap<byte[], Optional<byte[]>> wanted;
    private final List<OverflowEntry> overflow;
    private final Set<RowPlace> examinedInVain = new HashSet<>();

    /** Creates a plan for a copy of the table. */
    ReferencePlan(TestTable table, SortedMap<byte[], Optional<byte[]>> wanted) {
        this.before = table;
        this.now = table.copy();
        this.wanted = wanted;
        this.overflow = new ArrayList<>(table.overflow());
    }

    DeltaPlan plan() {
        List<OverflowEntry> added = new ArrayList<>();
        wanted.forEach((key, row) -> {
            Optional<RowPlace> place = placeOf(key);
            Optional<OverflowEntry> waiting = entryOf(key);
            if (place.isPresent()) {
                now.put(place.get(), row.orElse(new byte[TestTable.ROW_BYTES]));
            } else if (waiting.isPresent()) {
                overflow.remove(waiting.get());
                row.ifPresent(bytes -> overflow.add(entry(key, bytes)));
            } else {
                row.ifPresent(bytes -> added.add(entry(key, bytes)));
            }
        });
        overflow.sort(null);
        List<OverflowEntry> inserted = due();
        overflow.removeAll(inserted);
        inserted.addAll(added);
        for (OverflowEntry entry : inserted) {
            if (!insert(entry)) {
                overflow.add(entry);
            }
        }
        overflow.sort(null);
        return new DeltaPlan(differences(), overflow);
    }

    /** The 64 entries of the overflow whose turn it is, or all if there are fewer. */
    private List<OverflowEntry> due() {
        List<OverflowEntry> due = new ArrayList<>();
        long next = before.nextEpoch() * 64;
        while (due.size() < Math.min(64, overflow.size())) {
            due.add(overflow.get((int) (next++ % overflow.size())));
        }
        return due;
    }

    private OverflowEntry entry(byte[] key, byte[] row) {
        return OverflowEntry.of(TestTable.NAME, before.addressing().row(0, key), TestTable.SCHEMA, row);
    }

    private Optional<RowPlace> placeOf(byte[] key) {
        long tag = before.addressing().tag(key);
        return candidates(before.addressing().rows(key)).stream()
                .filter(place -> RowTag.read(before.row(place), 0) == tag)
                .findFirst();
    }

    private Optional<OverflowEntry> entryOf(byte[] key) {
        return before.overflow().stream()
                .filter(entry -> entry.tag() == before.addressing().tag(key)
                        && entry.firstRow() == before.addressing().row(0, key))
                .findFirst();
    }

    private static List<RowPlace> candidates(long[] rows) {
        List<RowPlace> candidates = new ArrayList<>();
        for (int way = 0; way < TestTable.WAYS; way++) {
            candidates.add(new RowPlace(way, rows[way]));
        }
        return candidates;
    }

    private boolean insert(OverflowEntry entry) {
        List<RowPlace> candidates = new ArrayList<>(List.of(new RowPlace(0, entry.firstRow())));
        candidates.addAll(others(candidates.getFirst(), entry.tag()));
        candidates.removeAll(examinedInVain);
        Set<RowPlace> seen = new HashSet<>(candidates);
        Queue<List<RowPlace>> paths = new ArrayDeque<>();
        candidates.forEach(place -> paths.add(List.of(place)));
        while (!paths.isEmpty()) {
            List<RowPlace> path = paths.remove();
            long tag = RowTag.read(now.row(path.getLast()), 0);
            if (tag == 0) {
                move(path, entry.row(TestTable.SCHEMA));
                return true;
            }
            for (RowPlace next : others(path.getLast(), tag)) {
                if (!examinedInVain.contains(next) && seen.add(next)) {
                    List<RowPlace> longer = new ArrayList<>(path);
                    longer.add(next);
                    paths.add(longer);
                }
            }
        }
        examinedInVain.addAll(seen);
        return false;
    }

    private List<RowPlace> others(RowPlace place, long tag) {
        List<RowPlace> others = new ArrayList<>();
        for (int way = 0; way < TestTable.WAYS; way++) {
            if (way != place.way()) {
                others.add(new RowPlace(way, before.addressing().otherRow(place.way(), place.row(), tag, way)));
            }
        }
        return others;
    }

    private void move(List<RowPlace> path, byte[] row) {
        byte[] carried = row;
        for (RowPlace place : path) {
            byte[] evicted = now.row(place);
            now.put(place, carried);
            carried = evicted;
        }
    }

    private List<RowChange> differences() {
        List<RowChange> changes = new ArrayList<>();
        for (int way = 0; way < TestTable.WAYS; way++) {
            for (long row = 0; row < before.addressing().rowsPerWay(); row++) {
                RowPlace place = new RowPlace(way, row);
                if (!Arrays.equals(before.row(place), now.row(place))) {
                    changes.add(before.change(place, now.row(place)));
                }
            }
        }
        return changes;
    }
}
