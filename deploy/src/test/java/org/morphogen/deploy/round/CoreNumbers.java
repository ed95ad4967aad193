package org.morphogen.deploy.round;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;

/**
 * How well somebody is connected: in the k-core are those who have k friends there. Everybody begins with the number of their
 * friends, and then lowers it, again and again, to the largest k for which k friends are at k or above.
 */
final class CoreNumbers {
    /** The more, the less noise. */
    private static final double EPSILON = 2;

    private CoreNumbers() {}

    /** Returns a member's number, given those of the friends. */
    static int next(int own, Collection<Integer> ofFriends) {
        List<Integer> highest =
                ofFriends.stream().sorted(Comparator.reverseOrder()).toList();
        int k = 0;
        while (k < highest.size() && highest.get(k) > k) {
            k++;
        }
        return Math.min(own, k);
    }

    /**
     * Returns a number with noise, so that it hardly tells whether one more friendship is there (local differential privacy).
     * The noise follows from the seed and the member alone.
     */
    static int noisy(int number, long seed, int member) {
        SplittableRandom random = new SplittableRandom(seed * 1_000 + member);
        double keep = 1 - Math.exp(-EPSILON);
        int up = geometric(random, keep);
        int down = geometric(random, keep);
        return Math.max(0, number + up - down);
    }

    private static int geometric(SplittableRandom random, double stop) {
        int tries = 0;
        while (random.nextDouble() >= stop) {
            tries++;
        }
        return tries;
    }

    /** Computes all numbers in one program, in the given number of steps. */
    static Map<Integer, Integer> plain(Map<Integer, List<Integer>> friends, int steps, IntUnaryOperator first) {
        Map<Integer, Integer> numbers = new TreeMap<>();
        friends.keySet().forEach(member -> numbers.put(member, first.applyAsInt(member)));
        for (int step = 0; step < steps; step++) {
            Map<Integer, Integer> before = Map.copyOf(numbers);
            friends.forEach((member, theirs) -> numbers.put(
                    member,
                    next(
                            before.getOrDefault(member, 0),
                            theirs.stream()
                                    .map(friend -> before.getOrDefault(friend, 0))
                                    .toList())));
        }
        return numbers;
    }
}
