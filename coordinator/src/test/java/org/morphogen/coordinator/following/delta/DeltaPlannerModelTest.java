package org.morphogen.coordinator.following.delta;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.fixture.Tier;

/** Applies random blocks to small tables, and compares the results with a map and with {@link ReferencePlan}. */
@Tag("slow")
@Tag("sized")
class DeltaPlannerModelTest {
    private static final int TABLES = Tier.size(30, 100);
    private static final int BLOCKS = 25;
    private static final PlanningBounds ROW_BY_ROW = new PlanningBounds(1, 1, 0);
    private static final PlanningBounds SMALL_CACHE = new PlanningBounds(7, 11, 2);

    @Test
    void everyKeyIsInOneRowOrTheOverflowAfterEveryBlock() {
        int overflowing = 0;
        for (long seed = 0; seed < TABLES; seed++) {
            Model model = new Model(seed);
            for (int block = 0; block < BLOCKS; block++) {
                DeltaPlan plan = model.block("seed " + seed + ", block " + block);
                overflowing += plan.overflow().isEmpty() ? 0 : 1;
            }
        }
        assertThat(overflowing).isBetween(TABLES * BLOCKS / 10, TABLES * BLOCKS / 2);
    }

    private static final class Model {
        private final Random random;
        /** Number of keys up to which the table is filled: nine tenths of its rows, or more than there are. */
        private final double maxKeys;

        private final TestTable table;
        private final Map<Long, Long> values = new HashMap<>();

        Model(long seed) {
            random = new Random(seed);
            boolean overflows = seed % 3 == 1;
            int rowsPerWay = 1 + random.nextInt(seed % 3 == 0 ? 8 : overflows ? 25 : 150);
            maxKeys = TestTable.WAYS * rowsPerWay * (overflows ? 1 + 3 * random.nextDouble() : 0.9);
            table = new TestTable(rowsPerWay);
        }

        DeltaPlan block(String when) {
            Map<Long, Long> wanted = new HashMap<>(values);
            Set<Long> touched = new LinkedHashSet<>();
            List<RowEdit> edits = edits(wanted, touched);
            byte[][] before = table.matrix();
            DeltaPlan plan = table.plan(edits);
            assertThat(plan).as(when).isEqualTo(reference(wanted, touched));
            requireSamePlanWithOtherBounds(plan, edits, when);
            assertThat(table.matrix()).as(when).isDeepEqualTo(before);
            requireUndone(plan, before, when);
            table.apply(plan);
            values.clear();
            values.putAll(wanted);
            requireAllPresent(touched, when);
            return plan;
        }

        /** Fills the table up to {@link #maxKeys}; later blocks delete and update as many keys as they insert. */
        private List<RowEdit> edits(Map<Long, Long> wanted, Set<Long> touched) {
            List<RowEdit> edits = new ArrayList<>();
            int size = 1 + random.nextInt(Math.max(2, (int) maxKeys / 4));
            for (int i = 0; i < size; i++) {
                boolean fresh = values.size() + i < maxKeys && random.nextInt(3) > 0;
                long key = fresh || values.isEmpty() ? random.nextLong() : anyKey();
                if (!touched.add(key)) {
                    continue;
                }
                if (random.nextInt(4) == 0) {
                    wanted.remove(key);
                    edits.add(TestTable.delete(TestKeys.key(key)));
                } else {
                    long value = random.nextInt(3);
                    wanted.put(key, value);
                    edits.add(table.set(TestKeys.key(key), value));
                }
            }
            return edits;
        }

        private DeltaPlan reference(Map<Long, Long> wanted, Set<Long> touched) {
            SortedMap<byte[], Optional<byte[]>> rows = new TreeMap<>(Arrays::compareUnsigned);
            for (long number : touched) {
                byte[] key = TestKeys.key(number);
                rows.put(key, Optional.ofNullable(wanted.get(number)).map(value -> table.rowOf(key, value)));
            }
            return new ReferencePlan(table, rows).plan();
        }

        private long anyKey() {
            return values.keySet().stream()
                    .skip(random.nextInt(values.size()))
                    .findFirst()
                    .orElseThrow();
        }

        private void requireSamePlanWithOtherBounds(DeltaPlan plan, List<RowEdit> edits, String when) {
            List<RowEdit> shuffled = new ArrayList<>(edits);
            Collections.shuffle(shuffled, random);
            assertThat(table.plan(shuffled, table, ROW_BY_ROW)).as(when).isEqualTo(plan);
            assertThat(table.plan(edits, table, SMALL_CACHE)).as(when).isEqualTo(plan);
        }

        private void requireUndone(DeltaPlan planned, byte[][] before, String when) {
            List<RowPlace> places =
                    planned.changes().stream().map(RowChange::place).toList();
            assertThat(places).as(when).isSorted().doesNotHaveDuplicates();
            assertThat(planned.changes()).as(when).noneMatch(change -> isZero(change.diff()));
            table.apply(planned.changes());
            table.apply(planned.changes());
            assertThat(table.matrix()).as(when).isDeepEqualTo(before);
        }

        private void requireAllPresent(Set<Long> touched, String when) {
            assertThat(table.isSealed()).as(when).isTrue();
            assertThat(table.occupied() + table.overflow().size()).as(when).isEqualTo(values.size());
            values.forEach((key, value) ->
                    assertThat(table.find(TestKeys.key(key))).as(when).containsExactly(value));
            for (long key : touched) {
                if (!values.containsKey(key)) {
                    assertThat(table.find(TestKeys.key(key))).as(when).isEmpty();
                }
            }
        }

        private static boolean isZero(byte[] bytes) {
            for (byte b : bytes) {
                if (b != 0) {
                    return false;
                }
            }
            return true;
        }
    }
}
