package org.morphogen.coordinator.cluster.placement;

import java.util.ArrayList;
import java.util.List;

/**
 * Nodes that are to hold the same shard.
 *
 * @param nodes as many as a chunk has replicas
 * @param roomBytes largest size of a shard that fits on each of the nodes
 */
record NodeGroup(List<NodeCapacity> nodes, long roomBytes) {
    NodeGroup {
        nodes = List.copyOf(nodes);
    }

    /**
     * Returns the size of the smallest machine. Free memory would not do for a share of the work: an earlier generation has
     * taken more of it on some nodes than on others.
     */
    long size() {
        return roomBytes == 0
                ? 0
                : nodes.stream().mapToLong(NodeCapacity::limitBytes).min().orElseThrow();
    }

    /**
     * Forms groups of {@code replicas} nodes, so that no node is in two groups; some nodes may be left over. The nodes of a
     * group are in different zones if there are such.
     *
     * @param ordered starts with the node that has the most free memory
     */
    static List<NodeGroup> disjoint(List<NodeCapacity> ordered, int replicas) {
        List<NodeCapacity> left = new ArrayList<>(ordered);
        List<NodeGroup> groups = new ArrayList<>();
        while (left.size() >= replicas) {
            List<NodeCapacity> nodes = new ArrayList<>();
            while (nodes.size() < replicas) {
                NodeCapacity next = left.stream()
                        .filter(node -> nodes.stream().noneMatch(node::sharesZone))
                        .findFirst()
                        .orElse(left.getFirst());
                left.remove(next);
                nodes.add(next);
            }
            groups.add(new NodeGroup(
                    nodes,
                    nodes.stream().mapToLong(NodeCapacity::freeBytes).min().orElseThrow()));
        }
        return groups;
    }

    /**
     * Forms groups of {@code replicas} nodes, so that every node is in a group. There must be at least {@code replicas}
     * nodes. If their number is not divisible by {@code replicas}, the last nodes form a ring: each group of the ring
     * consists of neighbours, and each node of the ring is in {@code replicas} groups.
     */
    static List<NodeGroup> withRing(List<NodeCapacity> ordered, int replicas) {
        int left = ordered.size() % replicas;
        if (left == 0) {
            return disjoint(ordered, replicas);
        }
        int firstOfRing = ordered.size() - left - replicas;
        List<NodeCapacity> ring = ordered.subList(firstOfRing, ordered.size());
        List<NodeGroup> groups = disjoint(ordered.subList(0, firstOfRing), replicas);
        for (int first = 0; first < ring.size(); first++) {
            List<NodeCapacity> neighbours = new ArrayList<>();
            for (int next = first; next < first + replicas; next++) {
                neighbours.add(ring.get(next % ring.size()));
            }
            groups.add(new NodeGroup(neighbours, ring.getLast().freeBytes() / replicas));
        }
        return groups;
    }
}
