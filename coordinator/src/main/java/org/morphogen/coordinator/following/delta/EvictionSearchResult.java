package org.morphogen.coordinator.following.delta;

import java.util.List;

/** The result of an {@link EvictionSearch}: whether there is room for a new key. */
sealed interface EvictionSearchResult {
    /**
     * There is room. The keys on this path must each move one step to free a row for the new key.
     *
     * @param places the rows of the path, without duplicates: the first is a candidate row of the new key, the last is
     *     empty, and the key in each of the others may move to the next one
     * @param examined number of rows whose tags were examined
     */
    record Path(List<RowPlace> places, int examined) implements EvictionSearchResult {
        public Path {
            places = List.copyOf(places);
        }
    }

    /**
     * There is no room: the search has examined all rows that it reached, or as many as it may, and none was empty.
     *
     * @param examined the examined rows
     */
    record NoPlace(List<RowPlace> examined) implements EvictionSearchResult {
        public NoPlace {
            examined = List.copyOf(examined);
        }
    }

    /** The search stopped, because it needs rows that have not been read yet. */
    record Unread() implements EvictionSearchResult {}
}
