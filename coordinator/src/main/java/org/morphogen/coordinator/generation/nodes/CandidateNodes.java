package org.morphogen.coordinator.generation.nodes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.coordinator.cluster.placement.NodeCapacity;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.settings.ByteSize;

/**
 * The nodes on which the chunks of a new generation can be placed, with the free space of each.
 *
 * @param nodes nodes, each with the number of bytes for which both its memory and its disk have room
 * @param limits text for an error message: why some nodes have less room than free memory, in sentences that each begin
 *     with a space; empty if there are none
 */
public record CandidateNodes(List<NodeCapacity> nodes, String limits) {
    public CandidateNodes {
        nodes = List.copyOf(nodes);
    }

    /**
     * Selects the nodes that answer, know all their assignments, and may get something.
     *
     * @param generation the generation to place; what nodes hold of it already counts as free space
     * @param unable ids of nodes to leave out, because they have failed to load the generation
     */
    public static CandidateNodes of(PartyObservation now, long generation, Set<String> unable) {
        return of(now, held -> held.getGeneration() == generation, unable);
    }

    /** Selects the same nodes, with the space that they would have if they held nothing. */
    public static CandidateNodes emptied(PartyObservation now, Set<String> unable) {
        return of(now, _ -> true, unable);
    }

    private static CandidateNodes of(PartyObservation now, Predicate<GenerationStatus> replaced, Set<String> unable) {
        List<NodeCapacity> nodes = new ArrayList<>();
        StringBuilder limits = new StringBuilder();
        for (NodeObservation observation : now.nodes().values()) {
            Optional<Problem> obstacle = now.admission().obstacle(observation);
            obstacle.ifPresent(
                    problem -> limits.append(" %s %s".formatted(problem.getDescription(), problem.getAdvice())));
            if (obstacle.isEmpty()
                    && now.knowsAssignments(observation)
                    && !unable.contains(observation.registration().nodeId())
                    && !now.drained().contains(observation.registration().nodeId())) {
                observation
                        .status()
                        .ifPresent(status ->
                                nodes.add(capacity(observation.registration().endpoint(), status, replaced, limits)
                                        .in(status.getZone())));
            }
        }
        return new CandidateNodes(nodes, limits.toString());
    }

    /**
     * Computes the free space of a node. Other generations that the node is still loading count with their full size.
     */
    private static NodeCapacity capacity(
            String endpoint, NodeStatus status, Predicate<GenerationStatus> replaced, StringBuilder limits) {
        long promisedBytes = 0;
        long comingBytes = 0;
        long replacedBytes = 0;
        for (GenerationStatus held : status.getGenerationsList()) {
            if (replaced.test(held)) {
                replacedBytes += held.getBytesReady();
            } else {
                promisedBytes += held.getBytesWanted();
                comingBytes += Math.max(0, held.getBytesWanted() - held.getBytesReady());
            }
        }
        long takenBytes = Math.max(promisedBytes, status.getMemoryUsedBytes() - replacedBytes);
        String nodeId = status.getNodeId();
        NodeCapacity memory = NodeCapacity.of(nodeId, endpoint, status.getMemoryLimitBytes(), takenBytes);
        if (!status.getFault().isEmpty()) {
            limits.append(" Node %s accepts no new chunks: %s".formatted(nodeId, status.getFault()));
            return new NodeCapacity(nodeId, endpoint, 0);
        }
        NodeCapacity disk = status.hasDiskFreeBytes()
                ? memory.withAtMost(status.getDiskFreeBytes() + replacedBytes - comingBytes)
                : memory;
        if (disk.freeBytes() >= memory.freeBytes()) {
            return memory;
        }
        limits.append(" The disk of node %s has room for %s only."
                .formatted(nodeId, new ByteSize(disk.freeBytes()).display()));
        return disk;
    }
}
