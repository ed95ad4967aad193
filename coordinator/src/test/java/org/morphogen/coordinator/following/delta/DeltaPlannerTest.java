package org.morphogen.coordinator.following.delta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

class DeltaPlannerTest {
    private final TestTable table = new TestTable(128);

    @Test
    void aChangeSeesTheRowAsItStands() {
        byte[] key = TestKeys.key(5);
        table.put(1, key, 40);
        List<Optional<byte[]>> seen = new ArrayList<>();
        RowEdit edit = new RowEdit(key, current -> {
            seen.add(current);
            return Optional.of(table.rowOf(key, 41));
        });

        table.apply(planned(List.of(edit)));

        assertThat(seen).hasSize(1);
        assertThat(seen.getFirst())
                .hasValueSatisfying(row -> assertThat(row).startsWith(Arrays.copyOf(table.rowOf(key, 40), 24)));
        assertThat(table.find(key)).containsExactly(41L);
    }

    @Test
    void nothingChangesWhereTheRowIsAsWanted() {
        table.put(2, TestKeys.key(5), 40);

        assertThat(planned(List.of(table.set(TestKeys.key(5), 40)))).isEmpty();
        assertThat(planned(List.of(TestTable.delete(TestKeys.key(6))))).isEmpty();
        assertThat(planned(List.of())).isEmpty();
        assertThat(table.calls()).isEqualTo(2);
    }

    /** The deleted key is greater than the new one, but the new key can still take its row. */
    @Test
    void deletionsMakeRoomForAllNewKeys() {
        TestTable small = new TestTable(2);
        TestKeys keys = new TestKeys(small.addressing());
        byte[] comes = keys.withRows(1, 0, 0);
        byte[] goes = keys.withRows(1, 1, 1);
        small.put(0, goes, 7);

        DeltaPlan plan = small.plan(List.of(small.set(comes, 8), TestTable.delete(goes)));

        assertThat(plan.changes()).containsExactly(small.change(new RowPlace(0, 1), small.rowOf(comes, 8)));
    }

    /** A key that is updated and then moved keeps its update. */
    @Test
    void evictionsMoveUpdatedRows() {
        TestTable small = new TestTable(4);
        TestKeys keys = new TestKeys(small.addressing());
        byte[] moved = keys.withRows(0, 1, 1);
        small.put(0, moved, 1);
        small.put(1, keys.withRows(1, 0, 2), 2);
        small.put(2, keys.withRows(2, 2, 0), 3);
        byte[] comes = keys.withRows(0, 0, 0);

        small.apply(small.plan(List.of(small.set(comes, 8), small.set(moved, 9))));

        assertThat(small.row(new RowPlace(0, 0))).isEqualTo(small.rowOf(comes, 8));
        assertThat(small.row(new RowPlace(1, 1))).isEqualTo(small.rowOf(moved, 9));
    }

    /** Both keys have the same candidate in way 0. The second one finds it taken, evicts no key and takes way 1. */
    @Test
    void aNewKeySeesThoseBeforeIt() {
        TestTable small = new TestTable(4);
        TestKeys keys = new TestKeys(small.addressing());
        byte[] first = keys.withRows(2, 1, 1);
        byte[] second = keys.withRows(2, 3, 3);

        List<RowChange> changes =
                small.plan(List.of(small.set(second, 2), small.set(first, 1))).changes();

        assertThat(changes)
                .containsExactly(
                        small.change(new RowPlace(0, 2), small.rowOf(first, 1)),
                        small.change(new RowPlace(1, 3), small.rowOf(second, 2)));
    }

    /** Byte 0x80 is greater than 0x7f, and a key that is a prefix of another is less. */
    @Test
    void keysAreOrderedAsUnsignedBytes() {
        TestTable single = new TestTable(1);
        byte[] least = {0x7f};
        byte[] middle = {0x7f, 0};
        byte[] greatest = {(byte) 0x80};
        List<RowEdit> edits = List.of(single.set(greatest, 3), single.set(middle, 2), single.set(least, 1));

        List<RowChange> changes = single.plan(edits).changes();

        assertThat(changes)
                .containsExactly(
                        single.change(new RowPlace(0, 0), single.rowOf(least, 1)),
                        single.change(new RowPlace(1, 0), single.rowOf(middle, 2)),
                        single.change(new RowPlace(2, 0), single.rowOf(greatest, 3)));
    }

    /** A table of three rows: the other keys are found in the overflow, can be changed there, and leave it again. */
    @Test
    void keysWithoutARowAreInTheOverflow() {
        TestTable single = new TestTable(1);
        single.apply(single.plan(IntStream.range(0, 16)
                .mapToObj(number -> single.set(TestKeys.key(number), number))
                .toList()));
        assertThat(single.occupied()).isEqualTo(3);
        assertThat(single.overflow()).hasSize(13);

        single.apply(single.plan(List.of(
                single.set(TestKeys.key(1), 100),
                single.set(TestKeys.key(15), 115),
                TestTable.delete(TestKeys.key(14)))));

        assertThat(single.overflow()).hasSize(12);
        assertThat(single.find(TestKeys.key(1))).containsExactly(100L);
        assertThat(single.find(TestKeys.key(7))).containsExactly(7L);
        assertThat(single.find(TestKeys.key(14))).isEmpty();
        assertThat(single.find(TestKeys.key(15))).containsExactly(115L);

        single.apply(single.plan(List.of(TestTable.delete(TestKeys.key(0)), TestTable.delete(TestKeys.key(2)))));

        assertThat(single.occupied()).isEqualTo(3);
        assertThat(single.overflow()).hasSize(10);
    }

    /** 200 keys wait, 64 get a chance with each block: within four blocks each has had one. */
    @Test
    void everyKeyOfTheOverflowGetsAChanceInTurn() {
        TestTable full = new TestTable(1);
        full.apply(full.plan(IntStream.range(0, 203)
                .mapToObj(number -> full.set(TestKeys.key(number), number))
                .toList()));
        Set<Long> tried = new HashSet<>();
        for (int block = 0; block < 4; block++) {
            OverflowingKeys waiting =
                    new OverflowingKeys(TestTable.NAME, TestTable.SCHEMA, full.addressing(), full.overflow());
            List<LooseKey> due = waiting.due(full.nextEpoch() + block);
            assertThat(due).hasSize(64);
            due.forEach(key -> tried.add(key.tag()));
        }
        assertThat(tried).hasSize(200);
    }

    @Test
    void refusesAKeyGivenTwice() {
        List<RowEdit> edits = List.of(
                table.set(TestKeys.key(1), 1), table.set(TestKeys.key(2), 2), TestTable.delete(TestKeys.key(1)));

        requireFailure(FailureReason.REQUEST_INVALID, "twice", () -> table.plan(edits));
        assertThat(table.calls()).isZero();
    }

    @Test
    void refusesRowsThatAreNotTheKeys() {
        byte[] key = TestKeys.key(1);
        for (byte[] wrong : List.of(table.rowOf(TestKeys.key(2), 1), new byte[TestTable.ROW_BYTES], new byte[8])) {
            RowEdit edit = new RowEdit(key, current -> Optional.of(wrong));
            requireFailure(FailureReason.INTERNAL, "wanted row", () -> table.plan(List.of(edit)));
        }
    }

    @Test
    void refusesAReaderThatGivesOtherRowsThanAsked() {
        requireRefused(places -> List.of(), "the reader returned 0");
        requireRefused(
                places -> places.stream()
                        .map(place -> new byte[TestTable.ROW_BYTES - 1])
                        .toList(),
                "31");
        requireRefused(places -> places.stream().map(place -> new byte[0]).toList(), "returned one of 0");
    }

    @Test
    void refusesRowsThatNoTableHas() {
        byte[] key = TestKeys.key(1);
        byte[] tagless = table.rowOf(key, 5);
        Arrays.fill(tagless, 0, 8, (byte) 0);
        table.put(new RowPlace(0, table.addressing().row(0, key)), tagless);
        requireFailure(FailureReason.SNAPSHOT_INVALID, "damaged row", () -> table.plan(List.of(TestTable.delete(key))));

        table.put(0, key, 1);
        table.put(1, key, 1);
        requireFailure(
                FailureReason.SNAPSHOT_INVALID, "2 rows at once", () -> table.plan(List.of(TestTable.delete(key))));
    }

    @Test
    void refusesRowsWithoutTheirSeal() {
        byte[] key = TestKeys.key(1);
        table.put(1, key, 5);
        RowPlace place = new RowPlace(1, table.addressing().row(1, key));
        byte[] bit = new byte[TestTable.ROW_BYTES];
        bit[20] = 4;
        table.apply(List.of(new RowChange(place, bit)));

        requireFailure(
                FailureReason.SNAPSHOT_INVALID,
                "damaged row: row " + place.row() + " of way 1",
                () -> table.plan(List.of(TestTable.delete(key))));
    }

    private void requireRefused(RowReader reader, String what) {
        List<RowEdit> edits = List.of(table.set(TestKeys.key(1), 1));
        requireFailure(FailureReason.INTERNAL, what, () -> table.plan(edits, reader, PlanningBounds.defaults(32)));
    }

    private static void requireFailure(FailureReason reason, String what, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(reason))
                .hasMessageContaining(what);
    }

    private List<RowChange> planned(List<RowEdit> edits) {
        return table.plan(edits).changes();
    }
}
