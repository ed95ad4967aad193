package org.morphogen.placing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.morphogen.row.TaggedItem;

/**
 * Finds the shortest path along which items move, each to another of its candidate rows, to make room for a new item.
 * It is a breadth-first search that starts at the candidate rows of the new item, ways ascending. From each row it goes
 * through the items in their order, skips those that are smaller than what the row lacks, and goes through the other
 * candidate rows of the item, ways ascending. The first row that has room for the item ends the search. No row is
 * reached twice.
 */
final class PathSearch<T extends TaggedItem> {
    /** Maximum number of rows whose items are examined. */
    static final int MAX_EXAMINED = 512;

    private final RowPositions positions;
    private final ItemRows<T> rows;

    PathSearch(RowPositions positions, ItemRows<T> rows) {
        this.positions = positions;
        this.rows = rows;
    }

    /**
     * Searches for a path for a new item, and changes no row. Returns the last step of the path, or empty if there is
     * none.
     */
    Optional<PathStep<T>> find(LooseItem<T> wanted) {
        Reached<T> reached = candidatesOf(wanted);
        for (int examined = 0; examined < Math.min(reached.steps.size(), MAX_EXAMINED); examined++) {
            int from = reached.steps.size();
            reachFrom(reached.steps.get(examined), reached);
            rows.expect(reached.rowsFrom(from));
            for (PathStep<T> step : reached.steps.subList(from, reached.steps.size())) {
                if (lackingBytes(step) <= 0) {
                    return Optional.of(step);
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the rows that a search for this item reads first, after the item's candidate rows. */
    long[] nextRows(LooseItem<T> wanted) {
        Reached<T> reached = candidatesOf(wanted);
        List<PathStep<T>> candidates = List.copyOf(reached.steps);
        candidates.forEach(step -> reachFrom(step, reached));
        return reached.rowsFrom(candidates.size());
    }

    private Reached<T> candidatesOf(LooseItem<T> wanted) {
        Reached<T> reached = new Reached<>();
        for (long candidate :
                positions.candidates(wanted.firstRow(), wanted.item().tag())) {
            reached.add(Optional.empty(), wanted.item(), candidate);
        }
        return reached;
    }

    /** Adds the steps that would each leave enough room for the item of this one. */
    private void reachFrom(PathStep<T> step, Reached<T> reached) {
        Optional<PathStep<T>> before = Optional.of(step);
        int lacking = lackingBytes(step);
        for (T item : rows.items(step.to())) {
            if (item.bytes() >= lacking) {
                long firstRow = positions.firstRow(step.to(), item.tag());
                for (long candidate : positions.candidates(firstRow, item.tag())) {
                    reached.add(before, item, candidate);
                }
            }
        }
    }

    private int lackingBytes(PathStep<T> step) {
        return step.item().bytes() - rows.freeBytes(step.to());
    }

    /** The steps of a search in their order, one to each row. */
    private static final class Reached<T extends TaggedItem> {
        private final List<PathStep<T>> steps = new ArrayList<>();
        private final Set<Long> rows = new HashSet<>();

        void add(Optional<PathStep<T>> before, T item, long to) {
            if (rows.add(to)) {
                steps.add(new PathStep<>(before, item, to));
            }
        }

        long[] rowsFrom(int step) {
            long[] positions = new long[steps.size() - step];
            Arrays.setAll(positions, i -> steps.get(step + i).to());
            return positions;
        }
    }
}
