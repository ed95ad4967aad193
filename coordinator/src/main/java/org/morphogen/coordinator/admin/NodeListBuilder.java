package org.morphogen.coordinator.admin;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.morphogen.coordinator.cluster.membership.NodeAdmission;
import org.morphogen.coordinator.cluster.membership.NodeFaults;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.coordinator.cluster.placement.AssignmentRecord;
import org.morphogen.coordinator.generation.view.ViewBuilder;
import org.morphogen.coordinator.health.condition.ObservedParty;
import org.morphogen.coordinator.health.condition.UnrecordedGeneration;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.NodeInfo.State;
import org.morphogen.protocol.v1.NodeList;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.protocol.v1.Problem;

/**
 * Builds the list of the party's nodes for administrators: the registered ones, and missing ones that should hold
 * chunks.
 */
final class NodeListBuilder {
    private final Map<String, NodeObservation> observations;
    private final Collection<AssignmentRecord> assignments;
    private final List<UnrecordedGeneration> unrecorded;
    private final Set<String> drained;
    private final NodeAdmission admission;
    private final NodeFaults faults;

    /**
     * @param recorded which nodes should hold which chunks, according to ZooKeeper; while its records are in doubt, the
     *     party's last view counts instead
     * @param drained ids of the nodes that an administrator drains
     */
    NodeListBuilder(ObservedParty party, Collection<AssignmentRecord> recorded, Set<String> drained) {
        this.drained = drained;
        this.admission = party.admission();
        this.faults = party.maintenance().faults();
        this.observations = party.nodes();
        this.unrecorded = UnrecordedGeneration.of(party);
        this.assignments = party.recordsContradiction()
                .flatMap(_ -> party.lastView())
                .filter(ClusterView::hasServing)
                .<Collection<AssignmentRecord>>map(view -> List.of(ViewBuilder.assignment(view.getServing())))
                .orElse(recorded);
    }

    NodeList.Builder list() {
        SortedMap<String, String> endpoints = new TreeMap<>();
        assignments.stream()
                .flatMap(AssignmentRecord::holders)
                .forEach(replica -> endpoints.put(replica.nodeId(), replica.endpoint()));
        observations.forEach((id, observation) ->
                endpoints.put(id, observation.registration().endpoint()));
        NodeList.Builder list = NodeList.newBuilder();
        endpoints.forEach((id, endpoint) -> list.addNodes(node(id, endpoint)));
        return list;
    }

    private NodeInfo node(String nodeId, String endpoint) {
        Optional<NodeObservation> observation = Optional.ofNullable(observations.get(nodeId));
        NodeInfo.Builder info = NodeInfo.newBuilder()
                .setNodeId(nodeId)
                .setEndpoint(endpoint)
                .setAlive(observation.isPresent())
                .setState(observation.isPresent() ? State.UNREACHABLE : State.GONE)
                .setChunksWanted(wanted(nodeId))
                .setProblem(observation
                        .map(NodeObservation::problem)
                        .orElse("not registered in ZooKeeper; start it again"
                                + (unrecorded.isEmpty() ? " or publish to other nodes" : "")));
        observation.ifPresent(
                known -> info.setMemoryLimitBytes(known.registration().memoryLimitBytes()));
        observation.flatMap(NodeObservation::status).ifPresent(status -> {
            fill(info, nodeId, status);
            if (faults.of(nodeId).faulty()) {
                info.setProblem(faults.of(nodeId).evidence());
            }
            if (faults.of(nodeId).shutOut()) {
                info.setState(State.SHUT_OUT);
            }
            if (drained.contains(nodeId)) {
                info.setState(observation.get().isEmpty() ? State.DRAINED : State.DRAINING);
            }
        });
        observation.flatMap(admission::obstacle).ifPresent(obstacle -> {
            info.setProblem(obstacle.getDescription() + " " + obstacle.getAdvice());
            if (obstacle.getKind() == Problem.Kind.NODE_UNAPPROVED
                    && !observation.get().isUnreachable()) {
                info.setState(State.WAITING);
            }
        });
        // A node's last status outlasts a few missed polls, but must not pass for an answer.
        if (observation.filter(known -> known.missed() > 0).isPresent()) {
            info.setState(State.UNREACHABLE);
        }
        return info.build();
    }

    private void fill(NodeInfo.Builder info, String nodeId, NodeStatus status) {
        List<GenerationStatus> held = assignments.stream()
                .filter(assignment -> !assignment.shardsOf(nodeId).isEmpty())
                .flatMap(assignment -> status.getGenerationsList().stream()
                        .filter(generation -> generation.getGeneration() == assignment.generation()))
                .toList();
        info.setStateValue(status.getStateValue())
                .setEngine(status.getEngine())
                .setFault(status.getFault())
                .setVersion(status.getVersion())
                .setMemoryLimitBytes(status.getMemoryLimitBytes())
                .setMemoryUsedBytes(status.getMemoryUsedBytes())
                .setChunksReady(
                        held.stream().mapToInt(GenerationStatus::getChunksReady).sum());
        held.stream()
                .map(GenerationStatus::getProblem)
                .filter(problem -> !problem.isEmpty())
                .findFirst()
                .or(() -> unrecorded.stream()
                        .filter(generation -> generation.nodes().contains(nodeId))
                        .map(generation ->
                                "holds generation " + generation.generation() + ", of which ZooKeeper has no record")
                        .findFirst())
                .ifPresent(info::setProblem);
    }

    private int wanted(String nodeId) {
        return assignments.stream()
                .mapToInt(assignment -> assignment.chunksOf(nodeId).size())
                .sum();
    }
}
