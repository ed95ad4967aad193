package org.morphogen.coordinator.cluster.placement;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Nodes that are to hold the same shard.
 *
 * @param nodes as many as a chunk has replicas, each at its place
 */
record NodeGroup(List<NodeCapacity> nodes) {
    NodeGroup {
        nodes = List.copyOf(nodes);
    }

    /**
     * Returns the size of the smallest machine. Free memory would not do for a share of the work: an earlier generation has
     * taken more of it on some nodes than on others.
     */
    long size() {
        return nodes.stream().mapToLong(NodeCapacity::limitBytes).min().orElseThrow();
    }

    /**
     * Forms groups of {@code replicas} nodes, so that no node is in two groups; some nodes may be left over. The nodes of a
     * group are in different zones if there are such.
     *
     * @param ordered has similar nodes next to each other, and those last that may be left over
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
            groups.add(new NodeGroup(nodes));
        }
        return groups;
    }

    /** Returns the disjoint groups, one of which has taken in the nodes that are left over. It avoids their zones. */
    static List<NodeGroup> withLeftOver(List<NodeCapacity> ordered, int replicas) {
        List<NodeGroup> groups = disjoint(ordered, replicas);
        List<NodeCapacity> left = new ArrayList<>(ordered);
        groups.forEach(group -> left.removeAll(group.nodes()));
        NodeGroup host = Collections.min(
                groups.reversed(),
                Comparator.comparingLong(group -> left.stream()
                        .filter(node -> group.nodes().stream().anyMatch(node::sharesZone))
                        .count()));
        groups.set(
                groups.indexOf(host),
                new NodeGroup(
                        Stream.concat(host.nodes().stream(), left.stream()).toList()));
        return groups;
    }

    /** Returns the groups of neighbours in a ring of these nodes (A+B, B+C, C+A). Each node has each place once. */
    List<NodeGroup> ring(int replicas) {
        return IntStream.range(0, nodes.size())
                .mapToObj(first -> new NodeGroup(IntStream.range(first, first + replicas)
                        .mapToObj(next -> nodes.get(next % nodes.size()))
                        .toList()))
                .toList();
    }
}
