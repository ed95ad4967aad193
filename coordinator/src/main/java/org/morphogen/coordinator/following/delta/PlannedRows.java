package org.morphogen.coordinator.following.delta;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.row.RowTag;
import org.morphogen.row.Seal;

/**
 * The rows of a table while a delta is planned: the rows from before the block, except where the plan has changed them
 * already. The seals of changed rows are wrong until {@link #changes}. Arrays of rows are replaced, never modified. Not
 * thread-safe.
 */
final class PlannedRows {
    private final ParentEpochRows parent;
    private final Map<RowPlace, Changed> changed;

    PlannedRows(ParentEpochRows parent) {
        this(parent, new HashMap<>());
    }

    private PlannedRows(ParentEpochRows parent, Map<RowPlace, Changed> changed) {
        this.parent = parent;
        this.changed = changed;
    }

    ParentEpochRows parent() {
        return parent;
    }

    /** Returns a copy on which changes can be tried out; they do not affect this instance until {@link #adopt}. */
    PlannedRows copy() {
        return new PlannedRows(parent, new HashMap<>(changed));
    }

    /** Takes over the changes that were tried out on a copy. */
    void adopt(PlannedRows copy) {
        changed.putAll(copy.changed);
    }

    void put(RowPlace place, byte[] row) {
        Changed earlier = changed.get(place);
        changed.put(place, new Changed(earlier == null ? parent.row(place) : earlier.before, row));
    }

    /**
     * Inserts a new row at the start of an eviction path. Before that, moves every row of the path one step towards the
     * empty place at its end.
     */
    void shift(List<RowPlace> path, byte[] row) {
        for (int i = path.size() - 1; i > 0; i--) {
            put(path.get(i), row(path.get(i - 1)));
        }
        put(path.getFirst(), row);
    }

    /** Returns the tags of the rows at these places, in their order. Fetches all rows together that are not cached. */
    long[] tags(List<RowPlace> places) {
        long[] tags = new long[places.size()];
        for (int from = 0; from < tags.length; from += parent.placesPerCall()) {
            int to = Math.min(tags.length, from + parent.placesPerCall());
            parent.fetch(unchanged(places.subList(from, to)));
            for (int i = from; i < to; i++) {
                tags[i] = RowTag.read(row(places.get(i)), 0);
            }
        }
        return tags;
    }

    /** Returns the row at a place; empty if it would have to be read first. */
    Optional<byte[]> known(RowPlace place) {
        Changed change = changed.get(place);
        return change == null ? parent.cached(place) : Optional.of(change.now);
    }

    /**
     * Returns the changes of the planned delta: how rows differ from those before the block, ordered by place. Seals the
     * rows, since only now their places are certain.
     */
    List<RowChange> changes(Seal seal) {
        List<RowChange> changes = new ArrayList<>();
        changed.forEach((place, change) -> {
            byte[] sealed = change.now.clone();
            seal.write(place.way(), place.row(), sealed, 0, sealed.length);
            if (!Arrays.equals(sealed, change.before)) {
                changes.add(new RowChange(place, difference(sealed, change.before)));
            }
        });
        changes.sort((one, other) -> one.place().compareTo(other.place()));
        return changes;
    }

    private static byte[] difference(byte[] one, byte[] other) {
        byte[] difference = one.clone();
        for (int i = 0; i < difference.length; i++) {
            difference[i] ^= other[i];
        }
        return difference;
    }

    private byte[] row(RowPlace place) {
        Changed change = changed.get(place);
        return change == null ? parent.row(place) : change.now;
    }

    private List<RowPlace> unchanged(List<RowPlace> places) {
        return places.stream().filter(place -> !changed.containsKey(place)).toList();
    }

    private static final class Changed {
        private final byte[] before;
        private final byte[] now;

        Changed(byte[] before, byte[] now) {
            this.before = before;
            this.now = now;
        }
    }
}
