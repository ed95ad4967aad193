package org.morphogen.coordinator.following.delta;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks which eviction path is taken, with hand-made tables of one to eight rows a way. */
class EvictionPathTest {
    private static final long VALUE = 99;

    @Test
    void noStepIntoTheLowestEmptyWay() {
        TestTable table = new TestTable(4);
        TestKeys keys = new TestKeys(table.addressing());
        table.put(0, keys.withRows(2, 0, 0), 1);
        byte[] key = keys.withRows(2, 3, 1);

        List<RowChange> changes = changes(table, table.set(key, VALUE));

        assertThat(changes).containsExactly(table.change(new RowPlace(1, 3), table.rowOf(key, VALUE)));
    }

    /** All six rows one step away are empty: the occupant in way 0 moves to way 1. */
    @Test
    void ofManyShortPathsTheLowestWayMovesToTheLowest() {
        TestTable table = new TestTable(4);
        TestKeys keys = new TestKeys(table.addressing());
        byte[] first = keys.withRows(0, 1, 1);
        table.put(0, first, 1);
        table.put(1, keys.withRows(1, 0, 2), 2);
        table.put(2, keys.withRows(2, 2, 0), 3);

        requirePath(table, keys.withRows(0, 0, 0), new RowPlace(0, 0), new RowPlace(1, 1));
    }

    /**
     * As before, but the rows for the occupant in way 0 are taken: the next best path moves the one in way 1 to way 0.
     */
    @Test
    void oneStepFromTheNextWay() {
        TestTable table = new TestTable(4);
        TestKeys keys = new TestKeys(table.addressing());
        table.put(0, keys.withRows(0, 1, 1), 1);
        table.put(1, keys.withRows(1, 0, 2), 2);
        table.put(2, keys.withRows(2, 2, 0), 3);
        table.put(1, keys.withRows(3, 1, 3), 4);
        table.put(2, keys.withRows(3, 3, 1), 5);

        requirePath(table, keys.withRows(0, 0, 0), new RowPlace(1, 0), new RowPlace(0, 1));
    }

    /** The only empty row within two steps is behind the first move of the third occupant. */
    @Test
    void twoSteps() {
        TestTable table = new TestTable(2);
        TestKeys keys = new TestKeys(table.addressing());
        table.put(0, keys.withRows(0, 0, 0), 1);
        table.put(1, keys.withRows(0, 0, 0), 2);
        table.put(2, keys.withRows(1, 0, 0), 3);
        table.put(0, keys.withRows(1, 0, 1), 4);

        requirePath(table, keys.withRows(0, 0, 0), new RowPlace(2, 0), new RowPlace(0, 1), new RowPlace(2, 1));
    }

    /** A chain with loops beside it: three keys that could only change places with each other. */
    @Test
    void threeSteps() {
        TestTable table = new TestTable(8);
        TestKeys keys = new TestKeys(table.addressing());
        table.put(0, keys.withRows(0, 0, 0), 1);
        table.put(1, keys.withRows(0, 0, 0), 2);
        table.put(2, keys.withRows(0, 5, 0), 3);
        table.put(1, keys.withRows(7, 5, 0), 4);
        table.put(0, keys.withRows(7, 5, 6), 5);

        requirePath(
                table,
                keys.withRows(0, 0, 0),
                new RowPlace(2, 0),
                new RowPlace(1, 5),
                new RowPlace(0, 7),
                new RowPlace(2, 6));
    }

    /** Two paths of two steps lead to the same row: the earlier path counts. */
    @Test
    void aRowReachedTwiceKeepsItsFirstWayThere() {
        TestTable table = new TestTable(4);
        TestKeys keys = new TestKeys(table.addressing());
        table.put(0, keys.withRows(0, 0, 3), 1);
        table.put(1, keys.withRows(0, 0, 3), 2);
        table.put(2, keys.withRows(0, 0, 0), 3);
        table.put(2, keys.withRows(2, 0, 3), 4);

        requirePath(table, keys.withRows(0, 0, 0), new RowPlace(0, 0), new RowPlace(2, 3), new RowPlace(0, 2));
    }

    @Test
    void oneRowAWayHoldsThreeKeys() {
        TestTable table = new TestTable(1);
        for (int number = 0; number < 3; number++) {
            table.apply(table.plan(List.of(table.set(TestKeys.key(number), number))));
        }

        DeltaPlan plan = table.plan(List.of(table.set(TestKeys.key(3), 3)));
        assertThat(plan.changes()).isEmpty();
        assertThat(plan.overflow()).hasSize(1);
        assertThat(table.find(TestKeys.key(2))).containsExactly(2L);
    }

    /** Checks that the new row is at the path's start and every other row has moved one step unchanged. */
    private static void requirePath(TestTable table, byte[] key, RowPlace... path) {
        List<byte[]> before = List.of(path).stream().map(table::row).toList();
        List<RowChange> changes = changes(table, table.set(key, VALUE));

        assertThat(changes).extracting(RowChange::place).containsExactlyInAnyOrder(path);
        table.apply(changes);
        assertThat(table.row(path[0])).isEqualTo(table.rowOf(key, VALUE));
        for (int i = 1; i < path.length; i++) {
            assertThat(table.row(path[i])).as("step %d", i).isEqualTo(before.get(i - 1));
        }
    }

    private static List<RowChange> changes(TestTable table, RowEdit edit) {
        return table.plan(List.of(edit)).changes();
    }
}
