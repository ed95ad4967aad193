package org.morphogen.coordinator.following.delta;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.morphogen.row.RowTag;

/**
 * Inserts keys into a table, one after the other. Tries that on copies of the table, in rounds: in each round every key
 * searches for room until it needs a row that has not been read yet, and all these rows are fetched together. So the
 * number of calls to the reader depends on the longest search, not on the number of keys. The first copy on which no row
 * was missing is the result.
 *
 * <p>Rows that were examined for one key in vain are not examined for the keys after it. So each row costs a block little,
 * even if thousands of keys were chosen to crowd the same rows.
 */
final class KeyInserter {
    /** Maximum number of rows fetched in one round. Limits memory and time if the table is too full. */
    private static final int MAX_PREFETCHED_PER_ROUND = 16 * RowReader.MAX_PLACES;

    private final EvictionSearch search;
    private final int prefetchRounds;

    KeyInserter(EvictionSearch search, int prefetchRounds) {
        this.search = search;
        this.prefetchRounds = prefetchRounds;
    }

    /** Inserts the keys in this order, and returns those that found no room. */
    List<LooseKey> insert(List<LooseKey> keys, PlannedRows rows) {
        for (int round = 0; round < prefetchRounds; round++) {
            MissingRows missing = new MissingRows(
                    Math.min(MAX_PREFETCHED_PER_ROUND, rows.parent().room()));
            PlannedRows trial = rows.copy();
            List<LooseKey> unplaced = insert(keys, trial, places -> knownTags(trial, places, missing));
            if (!missing.any) {
                rows.adopt(trial);
                return unplaced;
            }
            if (missing.places.isEmpty()) {
                break;
            }
            rows.parent().fetch(List.copyOf(missing.places));
        }
        return insert(keys, rows, places -> Optional.of(rows.tags(places)));
    }

    private List<LooseKey> insert(List<LooseKey> keys, PlannedRows rows, EvictionSearch.Tags tags) {
        List<LooseKey> unplaced = new ArrayList<>();
        Set<RowPlace> examinedInVain = new HashSet<>();
        for (LooseKey key : keys) {
            switch (search.search(key.candidates(), examinedInVain, tags)) {
                case EvictionSearchResult.Path path -> rows.shift(path.places(), key.row());
                case EvictionSearchResult.Unread _ -> {}
                case EvictionSearchResult.NoPlace(List<RowPlace> examined) -> {
                    unplaced.add(key);
                    examinedInVain.addAll(examined);
                }
            }
        }
        return unplaced;
    }

    private static Optional<long[]> knownTags(PlannedRows rows, List<RowPlace> places, MissingRows missing) {
        long[] tags = new long[places.size()];
        boolean allKnown = true;
        for (int i = 0; i < tags.length; i++) {
            Optional<byte[]> row = rows.known(places.get(i));
            if (row.isPresent()) {
                tags[i] = RowTag.read(row.get(), 0);
            } else {
                allKnown = false;
                missing.add(places.get(i));
            }
        }
        return allKnown ? Optional.of(tags) : Optional.empty();
    }

    /** The rows that searches needed in one round and that had not been read yet, up to a limit. */
    private static final class MissingRows {
        private final Set<RowPlace> places = new LinkedHashSet<>();
        private final int limit;
        private boolean any;

        MissingRows(int limit) {
            this.limit = limit;
        }

        void add(RowPlace place) {
            any = true;
            if (places.size() < limit) {
                places.add(place);
            }
        }
    }
}
