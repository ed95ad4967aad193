package org.morphogen.client.internal.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Longs;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.morphogen.addressing.Folds;
import org.morphogen.fixture.Seeds;

class FoldDealingTest {
    private static final long STRIPE = 4096;
    private static final long ROTATIONS = 2053;
    private static final long ROWS = 2 * ROTATIONS * STRIPE;

    private final Random random = new Random(Seeds.seed());

    @Test
    void noFoldGetsTwoRowsOfARotationAndNoMisfitIsNeedless() {
        for (int run = 0; run < 200; run++) {
            Folds folds = new Folds(random.nextInt(1, 5), random.nextInt(4, 33), 2048);
            long[] wanted = LongStream.generate(
                            () -> (random.nextInt(6) + ROTATIONS * random.nextInt(2)) * STRIPE + random.nextInt(2))
                    .limit(folds.keys())
                    .toArray();

            long[] rows = FoldDealing.rowsOfKeys(wanted, folds, ROWS, random);

            assertThat(rows).hasSize(folds.keys()).doesNotHaveDuplicates();
            assertThat(IntStream.range(0, rows.length)
                            .mapToObj(key -> key % folds.folds() + " " + rows[key] / STRIPE % ROTATIONS))
                    .doesNotHaveDuplicates();
            for (long row : wanted) {
                long rivals = Arrays.stream(rows)
                        .filter(other ->
                                Longs.contains(wanted, other) && folds.rotationOf(other) == folds.rotationOf(row))
                        .count();
                assertThat(Longs.contains(rows, row) || rivals == folds.folds()).isTrue();
            }
        }
    }

    @Test
    void aRowMayGetAnyKey() {
        assertThat(IntStream.range(0, 500)
                        .map(_ -> Longs.indexOf(
                                FoldDealing.rowsOfKeys(new long[] {5}, new Folds(3, 8, 2048), ROWS, random), 5)))
                .containsOnly(0, 1, 2, 3, 4, 5, 6, 7);
    }
}
