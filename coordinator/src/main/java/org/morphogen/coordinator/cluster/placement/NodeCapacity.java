package org.morphogen.coordinator.cluster.placement;

/**
 * A running node and its free memory.
 *
 * @param nodeId id of the node
 * @param endpoint host:port of the node
 * @param freeBytes off-heap memory for further chunks, 0 to {@link #MAX_BYTES}
 * @param limitBytes all its memory for chunks, which stands for the size of the machine; {@code freeBytes} to {@link #MAX_BYTES}
 * @param zone what the node shares with others that can fail with it; empty if unknown
 */
public record NodeCapacity(String nodeId, String endpoint, long freeBytes, long limitBytes, String zone) {
    /**
     * Largest free memory that is assumed for a node, more than any machine has. The limit keeps sums over all nodes
     * far from overflow.
     */
    public static final long MAX_BYTES = 1L << 50;

    public NodeCapacity {
        if (freeBytes < 0 || freeBytes > limitBytes || limitBytes > MAX_BYTES) {
            throw new IllegalArgumentException(
                    freeBytes + " free bytes of " + limitBytes + " are not between 0 and 2^50");
        }
    }

    /** Creates an empty node that shares nothing with others. */
    public NodeCapacity(String nodeId, String endpoint, long freeBytes) {
        this(nodeId, endpoint, freeBytes, freeBytes, "");
    }

    /** Returns the same node in a zone. */
    public NodeCapacity in(String zone) {
        return new NodeCapacity(nodeId, endpoint, freeBytes, limitBytes, zone);
    }

    /** Returns the same node with no more free memory than this, as when its disk is fuller. */
    public NodeCapacity withAtMost(long bytes) {
        return new NodeCapacity(nodeId, endpoint, Math.clamp(bytes, 0, freeBytes), limitBytes, zone);
    }

    /** Whether both nodes can fail together. */
    boolean sharesZone(NodeCapacity other) {
        return !zone.isEmpty() && zone.equals(other.zone);
    }

    /**
     * Computes a node's free memory from the limit and the use that it reports. Implausible figures count as no memory
     * or as {@link #MAX_BYTES}.
     */
    public static NodeCapacity of(String nodeId, String endpoint, long limitBytes, long usedBytes) {
        return new NodeCapacity(nodeId, endpoint, Math.clamp(limitBytes, 0, MAX_BYTES))
                .withAtMost(limitBytes - usedBytes);
    }
}
