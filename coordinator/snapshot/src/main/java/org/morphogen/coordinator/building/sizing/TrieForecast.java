package org.morphogen.coordinator.building.sizing;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.hash.Bytes32;
import org.morphogen.row.RowItem;
import org.morphogen.trie.Leaves;

/**
 * Forecasts the pieces of tries that all grow by the same share. Pieces do not multiply as leaves do: hashed keys fill
 * the groups of a trie alike, so they all become large, and then split, in the same period.
 *
 * <p>The result is the same on every machine and for any order of the groups: each has its own seed, Java specifies
 * {@link Random} and {@link StrictMath} to the bit, and all sums are of integers. Not thread-safe.
 */
public final class TrieForecast {
    private static final int CHILDREN = 16;

    /** A renewal takes hours at any size, so small states get room for what a day of full blocks can add. */
    private static final long LEAVES_PER_DAY = 7_000_000;

    private static final int MAX_PERCENT = 32;
    private static final int USUAL_PERCENT = 20;

    /** From here on, as for mainnet's slots, each percent takes about a gigabyte and lasts for weeks. */
    private static final long HUGE_LEAVES = 1_000_000_000;

    private static final int HUGE_PERCENT = 15;

    private final int limit;
    private final int percent;

    // Index 0 has today's pieces, and each later index what that percent of growth changes.
    private final long[] branches;
    private final RowDemand[] groups;

    /**
     * Creates a forecast without pieces.
     *
     * @param limit maximum weight of a group
     * @param percent the growth to forecast
     */
    public TrieForecast(int limit, int percent) {
        this.limit = limit;
        this.percent = percent;
        this.branches = new long[percent + 1];
        this.groups = Stream.generate(RowDemand::new).limit(percent + 1L).toArray(RowDemand[]::new);
    }

    /** Returns the growth, in percent, for which tables with this number of leaves get room. */
    public static int growthPercent(long leaves) {
        return leaves >= HUGE_LEAVES
                ? HUGE_PERCENT
                : Math.clamp(100 * LEAVES_PER_DAY / Math.max(1, leaves), USUAL_PERCENT, MAX_PERCENT);
    }

    /** Adds branches that exist today. */
    public void addBranches(long count) {
        branches[0] += count;
    }

    /** Adds groups of one length that exist today. */
    public void addGroups(int contentBytes, long count) {
        count(0, contentBytes, count);
    }

    /**
     * Simulates the growth of a group that was added. New leaves arrive as a Poisson process, and weigh as its own do.
     *
     * @param depth number of nibbles in the group's prefix
     * @param trieWeight weight of all leaves in the group's trie
     * @param count number of groups that this one stands for
     */
    public void grow(Leaves leaves, int depth, long trieWeight, long count, long seed) {
        Random random = new Random(seed);
        int[] weights = IntStream.range(0, leaves.count())
                .map(leaf -> Bytes32.LENGTH + leaves.value(leaf).length)
                .toArray();
        GrowingGroup group = new GrowingGroup(depth);
        for (int weight : weights) {
            group.add(weight, random.nextInt(CHILDREN));
        }
        // Only adversarial keys leave a group where far more weight is expected; the cap bounds their cost.
        double expectedWeight = Math.min(Math.scalb((double) trieWeight, -4 * depth), 4.0 * limit);
        double leavesPerPercent = expectedWeight * leaves.count() / (100.0 * leaves.weight());
        for (double at = gap(random, leavesPerPercent); at < percent; at += gap(random, leavesPerPercent)) {
            int step = (int) at + 1;
            group.countPieces(step, -count);
            group.add(weights[random.nextInt(weights.length)], random.nextInt(CHILDREN));
            group.countPieces(step, count);
        }
    }

    private static double gap(Random random, double rate) {
        return -StrictMath.log(1 - random.nextDouble()) / rate;
    }

    private void count(int step, int contentBytes, long count) {
        if (contentBytes > 0) {
            groups[step].addGroups(RowItem.OVERHEAD_BYTES + contentBytes, count);
        }
    }

    /** Adds the forecast of other pieces for the same growth. */
    void add(TrieForecast other) {
        for (int step = 0; step <= percent; step++) {
            branches[step] += other.branches[step];
            groups[step].add(other.groups[step]);
        }
    }

    /** Returns the room of the table of branches. */
    public TableRoom branches() {
        return TableRoom.of(
                step -> RowDemand.rowsForKeys(
                        Arrays.stream(branches, 0, step + 1).sum()),
                percent);
    }

    /** Returns the room of the table of groups. */
    public TableRoom groups() {
        return TableRoom.of(this::groupRows, percent);
    }

    private long groupRows(int step) {
        RowDemand demand = new RowDemand();
        Arrays.stream(groups, 0, step + 1).forEach(demand::add);
        return demand.rows();
    }

    /** The leaves under a prefix: one group up to the limit, and then a branch with a group for each child. */
    private final class GrowingGroup {
        private final int depth;
        private final int[] childBytes = new int[CHILDREN];
        private int bytes;
        private int weight;

        GrowingGroup(int depth) {
            this.depth = depth;
        }

        void add(int leafWeight, int child) {
            weight += leafWeight;
            bytes += leafWeight - depth / 2;
            childBytes[child] += leafWeight - (depth + 1) / 2;
        }

        void countPieces(int step, long count) {
            if (weight <= limit) {
                count(step, bytes, count);
                return;
            }
            branches[step] += count;
            for (int child : childBytes) {
                count(step, child, count);
            }
        }
    }
}
