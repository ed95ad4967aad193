package org.morphogen.placing;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.epoch.Overflow;
import org.morphogen.failure.FailureReason;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowItem;

/** Follows the rules of a {@link BinsPlanner} for one block. Used once; not thread-safe. */
final class BlockPlacing {
    private final TableAddressing addressing;
    private final BinsN schema;
    private final RowPositions positions;
    private final PlannedItems rows;
    private final ItemPlacer<RowItem> placer;
    private final List<LooseItem<RowItem>> unplaced = new ArrayList<>();

    BlockPlacing(TableAddressing addressing, BinsN schema, PlannedItems rows) {
        this.addressing = addressing;
        this.schema = schema;
        this.positions = new RowPositions(addressing);
        this.rows = rows;
        this.placer = new ItemPlacer<>(positions, rows);
    }

    BinsPlan plan(long epoch, List<ItemEdit> edits, List<LooseItem<RowItem>> overflow) {
        unplaced.addAll(overflow);
        place(Overflow.due(epoch, overflow));
        List<LooseItem<RowItem>> others = returnToRows(takeOut(inOrder(edits)));
        for (int from = 0; from < others.size(); from += keysAtOnce()) {
            List<LooseItem<RowItem>> some = others.subList(from, Math.min(others.size(), from + keysAtOnce()));
            readAhead(some);
            some.forEach(item -> placer.place(item, unplaced::add));
        }
        return new BinsPlan(rows.differences(), unplaced);
    }

    /** Returns how many keys fit into the cache with all their candidate rows, and as many rows again for searches. */
    private int keysAtOnce() {
        return Math.max(1, rows.cacheableRows() / addressing.ways() / 2);
    }

    /** Places items that have no row, as far as no row must be cleared for them. */
    private void place(List<LooseItem<RowItem>> waiting) {
        waiting.forEach(unplaced::remove);
        readAhead(waiting);
        boolean search = true;
        for (LooseItem<RowItem> item : waiting) {
            if (!placer.placeInFreeRow(item)) {
                search = search && placer.placeByMoves(item);
                if (!search) {
                    unplaced.add(item);
                }
            }
        }
    }

    private static List<ItemEdit> inOrder(List<ItemEdit> edits) {
        List<ItemEdit> ordered = edits.stream().sorted().toList();
        for (int i = 1; i < ordered.size(); i++) {
            if (ordered.get(i - 1).compareTo(ordered.get(i)) == 0) {
                throw FailureReason.REQUEST_INVALID.because("edits: a key is given twice.");
            }
        }
        return ordered;
    }

    /** Takes the items of all changed keys out of the table, and returns those that stay, with their new content. */
    private List<StayingItem> takeOut(List<ItemEdit> edits) {
        List<StayingItem> staying = new ArrayList<>();
        for (int from = 0; from < edits.size(); from += keysAtOnce()) {
            List<ItemEdit> some = edits.subList(from, Math.min(edits.size(), from + keysAtOnce()));
            rows.find(some.stream()
                    .flatMap(edit -> edit.before(addressing).stream())
                    .toList());
            for (ItemEdit edit : some) {
                OptionalLong row = edit.before(addressing).map(this::takeOut).orElse(OptionalLong.empty());
                edit.after(addressing).ifPresent(item -> staying.add(new StayingItem(row, checked(item))));
            }
        }
        return staying;
    }

    /** Takes an item out of the table, and returns the position of its row; empty if it was in the overflow. */
    private OptionalLong takeOut(LooseItem<RowItem> item) {
        for (long candidate : candidates(item)) {
            // The rows with the item were read before; the others may be unknown.
            if (rows.isKnown(candidate) && rows.items(candidate).contains(item.item())) {
                rows.remove(candidate, item.item());
                return OptionalLong.of(candidate);
            }
        }
        if (!unplaced.remove(item)) {
            throw FailureReason.SNAPSHOT_INVALID.because("The table lacks an item that it had before the block.");
        }
        return OptionalLong.empty();
    }

    /** Returns each item to its row if there is room now, and returns the others. */
    private List<LooseItem<RowItem>> returnToRows(List<StayingItem> staying) {
        List<LooseItem<RowItem>> others = new ArrayList<>();
        for (StayingItem item : staying) {
            OptionalLong row = item.row;
            if (row.isPresent()
                    && rows.freeBytes(row.getAsLong()) >= item.now.item().bytes()) {
                rows.add(row.getAsLong(), item.now.item());
            } else {
                others.add(item.now);
            }
        }
        return others;
    }

    private LooseItem<RowItem> checked(LooseItem<RowItem> item) {
        if (item.item().bytes() > schema.itemBytes()) {
            throw FailureReason.REQUEST_INVALID.because("content: does not fit into a row of " + schema.name());
        }
        return item;
    }

    /** Reads together what the placing of each item reads first. This changes the number of calls, not the result. */
    private void readAhead(List<LooseItem<RowItem>> items) {
        announce(items, this::candidates);
        announce(items, placer::rowsToSearch);
    }

    private void announce(List<LooseItem<RowItem>> items, Function<LooseItem<RowItem>, long[]> needed) {
        rows.expect(items.stream()
                .flatMapToLong(item -> LongStream.of(needed.apply(item)))
                .distinct()
                .limit(rows.cacheableRows())
                .toArray());
    }

    private long[] candidates(LooseItem<RowItem> item) {
        return positions.candidates(item.firstRow(), item.item().tag());
    }

    /** An item that stays in the table, and the position of the row that it had. */
    private record StayingItem(OptionalLong row, LooseItem<RowItem> now) {}
}
