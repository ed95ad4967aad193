package org.morphogen.coordinator.cluster.placement;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Divides a list of chunks among groups of nodes. Each group gets consecutive chunks, possibly none, and never more than fit
 * into its memory. Group g gets chunks {@code ends[g-1]} to {@code ends[g]-1}.
 *
 * <p>The busiest group sets a party's throughput, so its load over its size is the least that memory allows. Within that, each
 * boundary is the end of the chunk that is nearest to the exact proportion. A division is found whenever one exists for the
 * groups in the given order.
 */
final class ChunkDistribution {
    /** Enough to reach a double's precision from any start. */
    private static final int BISECTIONS = 128;

    /** {@code bytesBefore[i]} is the size of all chunks before chunk i. */
    private final long[] bytesBefore;

    private final long[] loadBefore;
    private final long[] roomBytes;
    private final long[] sizes;

    private ChunkDistribution(
            List<SizedChunk> chunks,
            ToLongFunction<SizedChunk> load,
            List<NodeGroup> groups,
            ToLongFunction<NodeGroup> size) {
        this.bytesBefore = sumsBefore(chunks, SizedChunk::bytes);
        this.loadBefore = sumsBefore(chunks, load);
        this.roomBytes = groups.stream().mapToLong(NodeGroup::roomBytes).toArray();
        this.sizes = groups.stream().mapToLong(size).toArray();
    }

    /** Balances arithmetic. Returns the groups' ends; empty if they have too little memory. */
    static Optional<int[]> byWork(List<SizedChunk> chunks, List<NodeGroup> groups) {
        return new ChunkDistribution(chunks, SizedChunk::work, groups, NodeGroup::size).ends();
    }

    /** Like {@link #byWork}, but balances memory, for nodes that are short of it. */
    static Optional<int[]> byBytes(List<SizedChunk> chunks, List<NodeGroup> groups) {
        return new ChunkDistribution(chunks, SizedChunk::bytes, groups, NodeGroup::roomBytes).ends();
    }

    private static long[] sumsBefore(List<SizedChunk> chunks, ToLongFunction<SizedChunk> value) {
        long[] sums = new long[chunks.size() + 1];
        for (int i = 0; i < chunks.size(); i++) {
            sums[i + 1] = sums[i] + value.applyAsLong(chunks.get(i));
        }
        return sums;
    }

    private Optional<int[]> ends() {
        int count = loadBefore.length - 1;
        double tooLow = 0;
        double limit = loadBefore[count];
        if (earliestStarts(limit)[0] > 0) {
            return Optional.empty();
        }
        for (int i = 0; i < BISECTIONS; i++) {
            double middle = (tooLow + limit) / 2;
            if (earliestStarts(middle)[0] > 0) {
                tooLow = middle;
            } else {
                limit = middle;
            }
        }
        int[] earliest = earliestStarts(limit);
        int[] ends = new int[sizes.length];
        double share =
                loadBefore[count] / (double) Math.max(1, Arrays.stream(sizes).sum());
        double target = 0;
        int start = 0;
        for (int g = 0; g < sizes.length; g++) {
            target += share * sizes[g];
            int last = start;
            while (last < count && fits(g, start, last + 1, limit)) {
                last++;
            }
            start = Math.clamp(nearest(target), Math.max(start, earliest[g + 1]), last);
            ends[g] = start;
        }
        return Optional.of(ends);
    }

    /** Returns for each group g of nodes the first chunk from which groups g, g+1, ... can take all remaining chunks. */
    private int[] earliestStarts(double limit) {
        int[] starts = new int[sizes.length + 1];
        starts[sizes.length] = bytesBefore.length - 1;
        for (int g = sizes.length - 1; g >= 0; g--) {
            int start = starts[g + 1];
            while (start > 0 && fits(g, start - 1, starts[g + 1], limit)) {
                start--;
            }
            starts[g] = start;
        }
        return starts;
    }

    /** @param limit the most load for each unit of a group's size */
    private boolean fits(int group, int start, int end, double limit) {
        return bytesBefore[end] - bytesBefore[start] <= roomBytes[group]
                && loadBefore[end] - loadBefore[start] <= limit * sizes[group];
    }

    private int nearest(double load) {
        int found = Arrays.binarySearch(loadBefore, (long) load);
        int below = found >= 0 ? found : -found - 2;
        boolean up = below + 1 < loadBefore.length && loadBefore[below + 1] - load < load - loadBefore[below];
        return up ? below + 1 : below;
    }
}
