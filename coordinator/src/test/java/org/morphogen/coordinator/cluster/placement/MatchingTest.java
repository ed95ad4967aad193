package org.morphogen.coordinator.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Collections2;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MatchingTest {
    @Test
    void findsWhatTryingAllPermutationsFinds() {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            int count = 1 + random.nextInt(6);
            long[][] cost = new long[count][count];
            for (int node = 0; node < count; node++) {
                for (int role = 0; role < count; role++) {
                    cost[node][role] = node != role && random.nextInt(4) == 0 ? Matching.FORBIDDEN : random.nextInt(9);
                }
            }
            List<Integer> nodes = IntStream.range(0, count).boxed().toList();
            ToLongFunction<List<Integer>> total = takers -> nodes.stream()
                    .mapToLong(role -> cost[takers.get(role)][role])
                    .sum();

            List<Integer> found = Arrays.stream(Matching.cheapest(cost)).boxed().toList();

            assertThat(found).containsExactlyInAnyOrderElementsOf(nodes);
            assertThat(total.applyAsLong(found))
                    .isEqualTo(Collections2.permutations(nodes).stream()
                            .mapToLong(total)
                            .min()
                            .orElseThrow());
        }
    }
}
