package org.morphogen.coordinator.following.delta;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The rows that an {@link EvictionSearch} has reached, in order and without duplicates, each with the row that led to
 * it. Not thread-safe.
 */
final class ReachedRows {
    private static final int NOWHERE = -1;

    private final List<RowPlace> places = new ArrayList<>();
    private final List<Integer> origins = new ArrayList<>();
    private final Set<RowPlace> seen = new HashSet<>();
    private final Set<RowPlace> excluded;

    /** Creates an empty list that never contains the excluded rows. */
    ReachedRows(Set<RowPlace> excluded) {
        this.excluded = excluded;
    }

    int size() {
        return places.size();
    }

    RowPlace place(int at) {
        return places.get(at);
    }

    List<RowPlace> places(int from, int to) {
        return List.copyOf(places.subList(from, to));
    }

    /** Adds a candidate row of the new key, at which an eviction path can start. */
    void start(RowPlace place) {
        reach(place, NOWHERE);
    }

    /**
     * Adds a row to which the key in an earlier row may move, unless the search has reached it before or must not use it.
     *
     * @param origin index of the earlier row
     */
    void reach(RowPlace place, int origin) {
        if (!excluded.contains(place) && seen.add(place)) {
            places.add(place);
            origins.add(origin);
        }
    }

    /** Returns the path that led to the row with index {@code end}, from a candidate row of the new key on. */
    List<RowPlace> pathTo(int end) {
        List<RowPlace> path = new ArrayList<>();
        for (int at = end; at != NOWHERE; at = origins.get(at)) {
            path.add(places.get(at));
        }
        return path.reversed();
    }
}
