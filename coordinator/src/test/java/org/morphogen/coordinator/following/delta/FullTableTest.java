package org.morphogen.coordinator.following.delta;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plans a block for a table without an empty row that is far larger than a search. */
class FullTableTest {
    private static final int ROWS_PER_WAY = 40_000;
    private static final long SEED = 31;

    private final TestTable table = new TestTable(ROWS_PER_WAY);
    private long rowsRead;

    /** The table may have any tag in any row: the other candidates follow from the tag and its row. */
    @Test
    @Tag("slow")
    void isReadBoundedlyAndSendsNewKeysToTheOverflow() {
        SplittableRandom random = new SplittableRandom(SEED);
        for (int way = 0; way < TestTable.WAYS; way++) {
            for (int row = 0; row < ROWS_PER_WAY; row++) {
                byte[] bytes = new byte[TestTable.ROW_BYTES];
                random.nextBytes(bytes);
                table.put(new RowPlace(way, row), bytes);
            }
        }
        List<RowEdit> edits = new ArrayList<>();
        for (int number = 0; number < 60; number++) {
            edits.add(table.set(TestKeys.key(number), number));
        }

        DeltaPlan plan = table.plan(edits, this::read, PlanningBounds.defaults(TestTable.ROW_BYTES));

        assertThat(plan.changes()).isEmpty();
        assertThat(plan.overflow()).hasSize(60);
        assertThat(rowsRead).isLessThanOrEqualTo(TestTable.WAYS * ROWS_PER_WAY);
    }

    private List<byte[]> read(List<RowPlace> places) {
        rowsRead += places.size();
        return table.read(places);
    }
}
