package org.morphogen.coordinator.cluster.placement;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Divides a list of chunks among groups of nodes. Each group gets consecutive chunks, possibly none, and never more than fit
 * into its memory. Group g gets chunks {@code ends[g-1]} to {@code ends[g]-1}.
 *
 * <p>The busiest group sets the time of a read, so its bytes over its size are the least that memory allows. Within that, each
 * boundary is the end of the chunk that is nearest to the exact proportion. A division is found whenever one exists for the
 * groups in the given order.
 */
final class ChunkDistribution {
    /** Enough to reach a double's precision. */
    private static final int BISECTIONS = 52;

    /** {@code bytesBefore[i]} is the size of all chunks before chunk i. */
    private final long[] bytesBefore;

    private final long[] roomBytes;
    private final long[] sizes;

    private ChunkDistribution(List<SizedChunk> chunks, List<NodeGroup> groups, ToLongFunction<NodeGroup> room) {
        this.bytesBefore = new long[chunks.size() + 1];
        for (int i = 0; i < chunks.size(); i++) {
            bytesBefore[i + 1] = bytesBefore[i] + chunks.get(i).bytes();
        }
        this.roomBytes = groups.stream().mapToLong(room).toArray();
        this.sizes = groups.stream().mapToLong(NodeGroup::size).toArray();
    }

    /** Returns the groups' ends; empty if they have too little room. */
    static Optional<int[]> ends(List<SizedChunk> chunks, List<NodeGroup> groups, ToLongFunction<NodeGroup> room) {
        return new ChunkDistribution(chunks, groups, room).ends();
    }

    private Optional<int[]> ends() {
        int count = bytesBefore.length - 1;
        double tooLow = 0;
        double limit = 2.0 * bytesBefore[count] / Arrays.stream(sizes).min().orElseThrow();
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
                bytesBefore[count] / (double) Math.max(1, Arrays.stream(sizes).sum());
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

    /** @param limit the most bytes for each unit of a group's size */
    private boolean fits(int group, int start, int end, double limit) {
        long bytes = bytesBefore[end] - bytesBefore[start];
        return bytes <= roomBytes[group] && bytes <= limit * sizes[group];
    }

    private int nearest(double load) {
        int found = Arrays.binarySearch(bytesBefore, (long) load);
        int below = found >= 0 ? found : -found - 2;
        boolean up = below + 1 < bytesBefore.length && bytesBefore[below + 1] - load < load - bytesBefore[below];
        return up ? below + 1 : below;
    }
}
