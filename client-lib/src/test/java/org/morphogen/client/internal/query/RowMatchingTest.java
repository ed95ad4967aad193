package org.morphogen.client.internal.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.morphogen.addressing.HashSeed;
import org.morphogen.addressing.LaneChoice;
import org.morphogen.addressing.Lanes;

class RowMatchingTest {
    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void everyLineOfTheTableGivesEachRowAKeyOfItsOwnThatScansIt() {
        for (LaneChoice line : LaneChoice.TABLE) {
            Lanes lanes = new Lanes(line.lanes(), line.keysPerLane(), new HashSeed(random.nextLong(), 2), 4096);
            long[] rows = random.longs(0, 2048L * line.stripes())
                    .distinct()
                    .limit(line.lookups())
                    .toArray();

            int[] keys = RowMatching.keysOf(rows, lanes, random);

            assertThat(keys).doesNotHaveDuplicates();
            IntStream.range(0, rows.length)
                    .forEach(i -> assertThat(lanes.keysOf(rows[i])).contains(keys[i]));
        }
    }

    @Test
    void equalRowsShareAKeyWhichIsAnyOfTheirs() {
        Lanes lanes = new Lanes(5, 9, new HashSeed(1, 2), 4096);

        assertThat(Stream.generate(() -> RowMatching.keysOf(new long[] {7, 7}, lanes, random))
                        .limit(100)
                        .map(Ints::asList)
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(Ints.asList(lanes.keysOf(7)).stream()
                        .map(key -> List.of(key, key))
                        .toList());
    }

    @Test
    void aStripeHasKeysForAsManyRowsAsThereAreLanes() {
        int[] keys =
                RowMatching.keysOf(LongStream.range(0, 7).toArray(), new Lanes(5, 9, new HashSeed(1, 2), 4096), random);

        assertThat(Arrays.stream(keys).filter(key -> key == RowMatching.MISFIT)).hasSize(2);
    }
}
