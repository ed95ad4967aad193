package org.morphogen.placing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.addressing.TableSeeds;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowItem;

class BinsPlannerTest {
    private static final BinsN SCHEMA = new BinsN(256);
    private static final byte[] KEY = {1, 2, 3};
    private static final Optional<byte[]> NOTHING = Optional.empty();
    private static final Comparator<LooseItem<RowItem>> ORDER =
            Comparator.<LooseItem<RowItem>>comparingLong(LooseItem::firstRow).thenComparing(LooseItem::item);

    /** Fills small tables until items find no row, then empties them again. */
    @Test
    void everyItemIsInOneOfItsRowsOrInTheOverflow() {
        int blocksWithOverflow = 0;
        for (long seed = 0; seed < 28; seed++) {
            RandomItems items = new RandomItems(seed, 200);
            BinsTable table = table(1 + (int) seed % 7);
            List<LooseItem<RowItem>> overflow = List.of();
            for (int block = 0; block < 30; block++) {
                List<ItemEdit> edits = block < 15 ? items.block(3, 2, 1) : items.block(1, 2, 5);
                overflow = apply(table, block, edits, overflow);
                blocksWithOverflow += overflow.isEmpty() ? 0 : 1;
                assertThat(itemsOf(table, overflow))
                        .as("seed %d, block %d", seed, block)
                        .containsExactlyInAnyOrderElementsOf(items.all(table.addressing()));
            }
            overflow = apply(table, 30, items.block(0, 0, items.count()), overflow);
            assertThat(itemsOf(table, overflow)).as("seed %d", seed).isEmpty();
        }
        assertThat(blocksWithOverflow).isBetween(100, 740);
    }

    @Test
    void aSmallCacheChangesTheCallsAlone() {
        long seed = 5;
        RandomItems items = new RandomItems(seed, 120);
        BinsTable table = table(12);
        List<LooseItem<RowItem>> overflow = List.of();
        for (int block = 0; block < 25; block++) {
            List<ItemEdit> edits = items.block(6, 3, 1);
            BinsPlan plan = table.planner().plan(block, edits, overflow, table);
            for (int cachedRows : new int[] {1, 7, 20}) {
                BinsPlanner planner = new BinsPlanner(table.addressing(), SCHEMA, cachedRows);
                // Unlike the table, this source returns all candidate rows of an item.
                RowSource wholeRows = rows -> table.read(rows);
                BinsPlan same = planner.plan(block, edits, overflow, cachedRows == 20 ? wholeRows : table);
                assertThat(inHex(same))
                        .as("seed %d, block %d, %d cached rows", seed, block, cachedRows)
                        .isEqualTo(inHex(plan));
                assertThat(same.overflow()).containsExactlyInAnyOrderElementsOf(plan.overflow());
            }
            table.apply(plan.differences());
            overflow = plan.overflow().stream().sorted(ORDER).toList();
        }
        assertThat(overflow).as("seed %d", seed).isNotEmpty();
    }

    /** At the load of a new snapshot, a block of 240 keys needs a few calls, however many of its keys need a search. */
    @Test
    @Tag("slow")
    void readsRowsTogether() {
        long seed = 6;
        RandomItems items = new RandomItems(seed, 1000);
        BinsTable table = new BinsTable(table(256).addressing(), new BinsN(4096));
        apply(table, 1, items.block(5_500, 0, 0), List.of());
        for (int block = 0; block < 10; block++) {
            List<Integer> calls = new ArrayList<>();
            BinsPlan plan = table.planner().plan(2, items.block(30, 180, 30), List.of(), rows -> {
                calls.add(rows.length);
                return table.read(rows);
            });
            table.apply(plan.differences());
            assertThat(calls.size())
                    .as("seed %d, rows of each call %s", seed, calls)
                    .isBetween(1, 12);
        }
    }

    /**
     * In the overflow, one item has no way out of full rows, one has, and one has an empty row. The first of them ends
     * the searches, so only the last gets a row.
     */
    @Test
    void overflowIsTriedFirstAndNeverClearsARow() {
        BinsTable table = table(3);
        for (int way = 0; way < 3; way++) {
            table.add(
                    table.positions().position(way, 0),
                    itemIn(table, 238, 0, 0, 0).item());
            table.add(
                    table.positions().position(way, 1),
                    itemIn(table, 238, 1, 1, 1).item());
        }
        table.remove(1, itemIn(table, 238, 1, 1, 1).item());
        table.add(1, itemIn(table, 238, 1, 1, 2).item());
        LooseItem<RowItem> stuck = itemIn(table, 10, 0, 0, 0);
        LooseItem<RowItem> movable = itemIn(table, 10, 1, 1, 1);
        LooseItem<RowItem> free = itemIn(table, 10, 2, 2, 2);

        BinsPlan plan = table.planner().plan(0, List.of(), List.of(stuck, movable, free), table);
        assertThat(plan.overflow()).containsExactlyInAnyOrder(stuck, movable);
        assertThat(plan.differences().keySet()).containsExactly(2L);

        BinsPlan next = table.planner().plan(0, List.of(), List.of(movable), table);
        assertThat(next.overflow()).isEmpty();
        assertThat(next.differences().keySet())
                .containsExactly(1L, table.positions().position(2, 2));
    }

    /** Anybody can search for keys with the same tag and rows, so a tag alone does not tell which item to change. */
    @Test
    void changesTheItemWithTheContentThatTheKeyHad() {
        BinsTable table = table(8);
        long row = table.addressing().row(0, KEY);
        long tag = table.addressing().tag(KEY);
        for (byte content = 1; content <= 3; content++) {
            table.add(row, new RowItem(tag, new byte[] {content}));
        }

        ItemEdit edit = new ItemEdit(KEY, Optional.of(new byte[] {2}), Optional.of(new byte[] {9}));
        apply(table, 1, List.of(edit), List.of());

        assertThat(table.items(row)).extracting(item -> (int) item.content()[0]).containsExactly(1, 3, 9);
    }

    @Test
    void refusesContradictions() {
        BinsTable table = table(8);
        Optional<byte[]> content = Optional.of(new byte[5]);
        ItemEdit added = new ItemEdit(KEY, NOTHING, content);
        ItemEdit removed = new ItemEdit(KEY, content, NOTHING);
        ItemEdit large = new ItemEdit(KEY, NOTHING, Optional.of(new byte[239]));
        BinsPlanner planner = table.planner();

        assertFails(FailureReason.REQUEST_INVALID, () -> planner.plan(1, List.of(added, removed), List.of(), table));
        assertFails(FailureReason.REQUEST_INVALID, () -> planner.plan(1, List.of(large), List.of(), table));
        assertFails(FailureReason.SNAPSHOT_INVALID, () -> planner.plan(1, List.of(removed), List.of(), table));
        assertFails(FailureReason.INTERNAL, () -> planner.plan(1, List.of(added), List.of(), _ -> List.of()));
        for (int at : new int[] {0, 100, 255}) {
            assertFails(
                    FailureReason.SNAPSHOT_INVALID,
                    () -> planner.plan(1, List.of(added), List.of(), rows -> {
                        List<byte[]> read = table.read(rows);
                        read.getLast()[at] ^= 1;
                        return read;
                    }));
        }
    }

    private static void assertFails(FailureReason reason, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        MorphogenException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    /** Returns an item whose candidate rows are these. */
    private static LooseItem<RowItem> itemIn(BinsTable table, int contentBytes, long... rows) {
        for (long tag = 1; ; tag++) {
            if (java.util.Arrays.equals(table.positions().candidates(rows[0], tag), positions(table, rows))) {
                return new LooseItem<>(rows[0], new RowItem(tag, new byte[contentBytes]));
            }
        }
    }

    private static long[] positions(BinsTable table, long... rows) {
        long[] positions = new long[rows.length];
        for (int way = 0; way < rows.length; way++) {
            positions[way] = table.positions().position(way, rows[way]);
        }
        return positions;
    }

    private static BinsTable table(int rowsPerWay) {
        return new BinsTable(new TableAddressing(TableSeeds.derive(new byte[] {1}, "bins", 3, 0), rowsPerWay), SCHEMA);
    }

    private static List<LooseItem<RowItem>> apply(
            BinsTable table, long epoch, List<ItemEdit> edits, List<LooseItem<RowItem>> overflow) {
        BinsPlan plan = table.planner().plan(epoch, edits, overflow, table);
        table.apply(plan.differences());
        return plan.overflow().stream().sorted(ORDER).toList();
    }

    private static List<LooseItem<RowItem>> itemsOf(BinsTable table, List<LooseItem<RowItem>> overflow) {
        List<LooseItem<RowItem>> items = new ArrayList<>(overflow);
        for (int row = 0; row < table.rows(); row++) {
            for (RowItem item : table.items(row)) {
                items.add(new LooseItem<>(table.positions().firstRow(row, item.tag()), item));
            }
        }
        return items;
    }

    private static Map<Long, String> inHex(BinsPlan plan) {
        Map<Long, String> rows = new TreeMap<>();
        plan.differences()
                .forEach((row, difference) -> rows.put(row, HexFormat.of().formatHex(difference)));
        return rows;
    }
}
