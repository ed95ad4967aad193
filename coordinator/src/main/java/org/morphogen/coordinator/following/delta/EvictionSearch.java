package org.morphogen.coordinator.following.delta;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.morphogen.addressing.TableAddressing;

/**
 * Finds room for a new key in a cuckoo table: the shortest eviction path, along which each key moves to the next row,
 * so that the new key can take the first one. It is a breadth-first search that starts at the candidate rows of the new
 * key. A row that is taken leads to the other candidate rows of its key. Candidates are examined in ascending order of
 * their ways, no row is visited twice, and the first empty row ends the search. So every machine finds the same one of
 * several shortest paths.
 *
 * <p>At most {@link #MAX_EXAMINED} rows are examined. Without that bound, this table shows how many were needed to insert
 * a new key after deleting a random one, 3 million times in a table of 3 million rows; at load 0.915 one million times in
 * a table of 330,000 rows:
 *
 * <pre>
 * load    rows examined: mean   99%   99.999%   most     path: mean   99%   longest
 * 0.85                     14    87       247     322          1.3     4         6
 * 0.90                     67   440      1252    2163          2.6     7         9
 * 0.91                    185  1202      3334    5185          3.6     8        10
 * 0.915                   596  3964     11853   18133          4.8    10        12
 * </pre>
 *
 * <p>So up to load 0.90 no key is ever turned away that would find room further on, and one in a million at 0.91. At
 * 0.915 it is one in a hundred; then the table needs a successor anyway. A key that is turned away goes to the overflow,
 * and costs a bounded number of reads whoever has chosen it. Immutable and thread-safe.
 */
final class EvictionSearch {
    /** Maximum number of rows that the search examines for one new key. */
    static final int MAX_EXAMINED = 1 << 12;

    private final TableAddressing addressing;

    EvictionSearch(TableAddressing addressing) {
        this.addressing = addressing;
    }

    /**
     * Searches for an eviction path for a new key.
     *
     * @param candidates the candidate rows of the new key, one in each way, in ascending order of the ways
     * @param excluded rows that the path must not contain
     */
    EvictionSearchResult search(List<RowPlace> candidates, Set<RowPlace> excluded, Tags tags) {
        ReachedRows reached = new ReachedRows(excluded);
        candidates.forEach(reached::start);
        int from = 0;
        while (from < Math.min(reached.size(), MAX_EXAMINED)) {
            int to = Math.min(reached.size(), MAX_EXAMINED);
            Optional<long[]> known = tags.of(reached.places(from, to));
            if (known.isEmpty()) {
                return new EvictionSearchResult.Unread();
            }
            Optional<EvictionSearchResult> path = step(reached, from, known.get());
            if (path.isPresent()) {
                return path.get();
            }
            from = to;
        }
        return new EvictionSearchResult.NoPlace(reached.places(0, from));
    }

    /**
     * Examines all rows that are the same number of steps away from the new key's candidate rows. Returns the path if
     * one of them is empty.
     */
    private Optional<EvictionSearchResult> step(ReachedRows reached, int from, long[] tags) {
        for (int i = 0; i < tags.length; i++) {
            if (tags[i] == 0) {
                return Optional.of(new EvictionSearchResult.Path(reached.pathTo(from + i), from + i + 1));
            }
            reachFrom(reached, from + i, tags[i]);
        }
        return Optional.empty();
    }

    private void reachFrom(ReachedRows reached, int at, long tag) {
        RowPlace place = reached.place(at);
        for (int way = 0; way < addressing.ways(); way++) {
            if (way != place.way()) {
                reached.reach(new RowPlace(way, addressing.otherRow(place.way(), place.row(), tag, way)), at);
            }
        }
    }

    /** Looks up the tags of rows. A tag is a hash of the key in a row, and 0 if the row is empty. */
    @FunctionalInterface
    interface Tags {
        /**
         * Returns the tags of the rows at these places, in their order; empty if one of the rows has not been read yet.
         */
        Optional<long[]> of(List<RowPlace> places);
    }
}
