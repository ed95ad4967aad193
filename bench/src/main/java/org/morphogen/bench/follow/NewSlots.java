package org.morphogen.bench.follow;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Chooses slots that do not exist yet, so that all contracts grow by the same share on average. Not thread-safe. */
final class NewSlots {
    /** The number of slots that each contract and all before it had at first. */
    private final long[] sums;

    private final int[] nextSlots;
    private final SplittableRandom random = new SplittableRandom(3);

    NewSlots(GeneratedState state) {
        sums = IntStream.range(0, state.contracts()).mapToLong(state::slots).toArray();
        // Other writes choose among a contract's first slots, and a few after them.
        nextSlots = Arrays.stream(sums)
                .mapToInt(slots -> Math.toIntExact(2 * slots + 1))
                .toArray();
        Arrays.parallelPrefix(sums, Long::sum);
    }

    List<GeneratedChain.Slot> ofOneContract(int count) {
        int found = Arrays.binarySearch(sums, 1 + random.nextLong(sums[sums.length - 1]));
        int contract = found < 0 ? ~found : found;
        nextSlots[contract] += count;
        return IntStream.range(nextSlots[contract] - count, nextSlots[contract])
                .mapToObj(slot -> new GeneratedChain.Slot(contract, slot))
                .toList();
    }
}
