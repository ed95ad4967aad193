package org.morphogen.placing;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.morphogen.row.TaggedItem;

/**
 * Finds rows for items. Both parties must get the same rows, so these rules are part of the protocol:
 *
 * <ol>
 *   <li>An item takes the candidate row with the most free bytes, of equals the one in the lowest way, if it fits.
 *   <li>If it does not fit, other items move, each to another of its candidate rows, along the path that a {@link
 *       PathSearch} finds.
 *   <li>If there is no such path, the item takes the place of others: in the candidate row with the most free bytes that
 *       this insertion has not cleared yet, of equals the one in the lowest way. From there items are taken out until it
 *       fits, each time the smallest that makes enough room alone, or the largest if none does; of equals the first.
 *       Then those taken out are placed by the same rules, each with all that follows from it before the next.
 *   <li>An item that finds all its candidate rows cleared, or {@value #MAX_CLEARED} rows cleared in all, finds no row.
 * </ol>
 *
 * <p>The result depends only on the rows and on the order in which items are placed. Not thread-safe.
 */
public final class ItemPlacer<T extends TaggedItem> {
    /** Maximum number of rows that are cleared to insert one item. */
    static final int MAX_CLEARED = 64;

    private final RowPositions positions;
    private final ItemRows<T> rows;
    private final PathSearch<T> search;

    /** Creates a placer that changes these rows. */
    public ItemPlacer(RowPositions positions, ItemRows<T> rows) {
        this.positions = positions;
        this.rows = rows;
        this.search = new PathSearch<>(positions, rows);
    }

    /**
     * Places an item by all four rules.
     *
     * @param unplaced takes each item that finds no row, at that moment: the new one, or one that had to leave its row
     */
    public void place(LooseItem<T> item, Consumer<LooseItem<T>> unplaced) {
        place(item, new HashSet<>(), unplaced);
    }

    private void place(LooseItem<T> item, Set<Long> cleared, Consumer<LooseItem<T>> unplaced) {
        if (placeInFreeRow(item) || placeByMoves(item)) {
            return;
        }
        long[] clearable = LongStream.of(candidates(item))
                .filter(row -> !cleared.contains(row))
                .toArray();
        if (clearable.length == 0 || cleared.size() == MAX_CLEARED) {
            unplaced.accept(item);
            return;
        }
        long row = withMostRoom(clearable);
        cleared.add(row);
        List<LooseItem<T>> displaced = makeRoom(row, item.item().bytes());
        rows.add(row, item.item());
        displaced.forEach(next -> place(next, cleared, unplaced));
    }

    /** Places an item by the first rule. Returns false, and changes nothing, if it does not fit. */
    public boolean placeInFreeRow(LooseItem<T> item) {
        long row = withMostRoom(candidates(item));
        if (rows.freeBytes(row) < item.item().bytes()) {
            return false;
        }
        rows.add(row, item.item());
        return true;
    }

    /** Places an item by the second rule. Returns false, and changes nothing, if there is no path. */
    public boolean placeByMoves(LooseItem<T> item) {
        Optional<PathStep<T>> path = search.find(item);
        path.ifPresent(lastStep -> lastStep.move(rows));
        return path.isPresent();
    }

    /** Returns the rows that the second rule reads first for an item; none if the first rule places it. */
    long[] rowsToSearch(LooseItem<T> item) {
        boolean hasRoom =
                rows.freeBytes(withMostRoom(candidates(item))) >= item.item().bytes();
        return hasRoom ? new long[0] : search.nextRows(item);
    }

    private long[] candidates(LooseItem<T> item) {
        return positions.candidates(item.firstRow(), item.item().tag());
    }

    /** Returns the row with the most free bytes, of equals the first. */
    private long withMostRoom(long[] candidates) {
        rows.expect(candidates);
        long best = candidates[0];
        int most = rows.freeBytes(best);
        for (int i = 1; i < candidates.length; i++) {
            int free = rows.freeBytes(candidates[i]);
            if (free > most) {
                best = candidates[i];
                most = free;
            }
        }
        return best;
    }

    /** Takes items out of a row until it has room for this many bytes. Returns them in that order. */
    private List<LooseItem<T>> makeRoom(long row, int bytes) {
        List<LooseItem<T>> displaced = new ArrayList<>();
        for (int lacking = bytes - rows.freeBytes(row); lacking > 0; lacking = bytes - rows.freeBytes(row)) {
            T item = smallestOf(rows.items(row), lacking);
            rows.remove(row, item);
            displaced.add(new LooseItem<>(positions.firstRow(row, item.tag()), item));
        }
        return displaced;
    }

    /** Returns the smallest item that takes at least this many bytes, or the largest if none does; the first of equals. */
    private T smallestOf(List<T> items, int bytes) {
        Comparator<T> bySize = Comparator.comparingInt(TaggedItem::bytes);
        return items.stream()
                .sorted(bySize)
                .filter(item -> item.bytes() >= bytes)
                .findFirst()
                .or(() -> items.stream().sorted(bySize.reversed()).findFirst())
                .orElseThrow();
    }
}
