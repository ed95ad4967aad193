package org.morphogen.coordinator.cluster.placement;

import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;

/** Solves the assignment problem: gives each of n nodes one of n roles, at the least cost in all. Used once. */
final class Matching {
    /** The cost of a pair that must not be chosen. It is above every sum of real costs. */
    static final long FORBIDDEN = 1L << 55;

    private static final int NONE = -1;

    private final long[][] cost;
    private final int[] roleOf;
    private final int[] nodeOf;

    private Matching(long[][] cost) {
        this.cost = cost;
        this.roleOf = new int[cost.length];
        this.nodeOf = new int[cost.length];
        Arrays.fill(nodeOf, NONE);
    }

    /**
     * Returns the node of each role.
     *
     * @param cost by node and role, not negative. Some solution must have no forbidden pair
     */
    static int[] cheapest(long[][] cost) {
        Matching matching = new Matching(cost);
        IntStream.range(0, cost.length).forEach(matching::add);
        return matching.nodeOf;
    }

    /** Lets a node take a role, whose node takes another, and so on: the cheapest such chain that ends at a free role. */
    private void add(int newcomer) {
        long[] chainCost = cost[newcomer].clone();
        int[] taker = new int[cost.length];
        Arrays.fill(taker, newcomer);
        while (shorten(chainCost, taker)) {
            // The nodes so far have the cheapest solution, so no cycle saves anything, and this ends.
        }
        int role = IntStream.range(0, cost.length)
                .filter(free -> nodeOf[free] == NONE)
                .boxed()
                .min(Comparator.comparingLong(free -> chainCost[free]))
                .orElseThrow();
        while (role != NONE) {
            int node = taker[role];
            int vacated = node == newcomer ? NONE : roleOf[node];
            roleOf[node] = role;
            nodeOf[role] = node;
            role = vacated;
        }
    }

    private boolean shorten(long[] chainCost, int[] taker) {
        boolean changed = false;
        for (int from = 0; from < cost.length; from++) {
            int node = nodeOf[from];
            for (int to = 0; node != NONE && to < cost.length; to++) {
                long via = chainCost[from] - cost[node][from] + cost[node][to];
                if (via < chainCost[to]) {
                    chainCost[to] = via;
                    taker[to] = node;
                    changed = true;
                }
            }
        }
        return changed;
    }
}
