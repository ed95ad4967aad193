package org.morphogen.coordinator.building.cuckoo;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.addressing.TableSeeds;
import org.morphogen.placing.ItemPlacer;
import org.morphogen.placing.RowPositions;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowItem;

/**
 * A table of groups without their contents. A group that changes returns to its row if there is room, and is placed anew
 * otherwise, as in a block that changes nothing else.
 */
final class GroupTable implements TrieModel.Groups {
    static final BinsN SCHEMA = new BinsN(4096);

    private final long rowsPerWay;
    private final SplittableRandom random;
    private final RowPositions positions;
    private final NumberedRows rows;
    private final ItemPlacer<NumberedItem> placer;
    private final Deque<Integer> freeNumbers = new ArrayDeque<>();
    private int numbers;
    private int unplaced;

    GroupTable(long rowsPerWay, int maxGroups, SplittableRandom random) {
        this.rowsPerWay = rowsPerWay;
        this.random = random;
        TableAddressing addressing = new TableAddressing(TableSeeds.derive(new byte[] {1}, "groups", 3, 0), rowsPerWay);
        this.positions = new RowPositions(addressing);
        this.rows = new NumberedRows(maxGroups, (int) (3 * rowsPerWay), SCHEMA.itemBytes(), (_, _) -> 0);
        this.placer = new ItemPlacer<>(positions, rows);
    }

    /** Returns how many items have found no row. */
    int unplaced() {
        return unplaced;
    }

    @Override
    public int put(int item, int contentBytes) {
        int bytes = RowItem.OVERHEAD_BYTES + contentBytes;
        if (item == TrieModel.NONE) {
            int added = freeNumbers.isEmpty() ? numbers++ : freeNumbers.pop();
            rows.set(added, random.nextLong(rowsPerWay), random.nextLong(1, Long.MAX_VALUE), bytes);
            place(added);
            return added;
        }
        long row = rows.position(item);
        long tag = rows.item(item).tag();
        rows.remove(row, rows.item(item));
        rows.set(item, positions.firstRow(row, tag), tag, bytes);
        if (rows.freeBytes(row) >= bytes) {
            rows.add(row, rows.item(item));
        } else {
            place(item);
        }
        return item;
    }

    @Override
    public void remove(int item) {
        rows.remove(rows.position(item), rows.item(item));
        freeNumbers.push(item);
    }

    private void place(int item) {
        placer.place(rows.loose(item), _ -> unplaced++);
    }

    /** Returns which share of the rows is taken. */
    double load() {
        long free = LongStream.range(0, 3 * rowsPerWay).map(rows::freeBytes).sum();
        return 1 - (double) free / (3 * rowsPerWay * SCHEMA.itemBytes());
    }
}
