package org.morphogen.coordinator.cluster.membership;

import java.util.Comparator;
import java.util.Optional;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.server.cluster.ClusterId;
import org.morphogen.server.zookeeper.NodeRegistration;

/**
 * The last known state of a registered node, which is polled for its status periodically.
 *
 * @param registration the node's entry in ZooKeeper
 * @param status last answer of the node; empty before the first one, and after more than {@link #MAX_MISSED_POLLS}
 *     polls without an answer
 * @param missed number of polls without an answer since the last answer
 * @param problem why the last poll had no answer; empty otherwise
 * @param otherName whose certificate the node shows, if that does not name the node; empty if it does, or without TLS
 */
public record NodeObservation(
        NodeRegistration registration, Optional<NodeStatus> status, int missed, String problem, String otherName) {
    /** Orders observations by node id. */
    public static final Comparator<NodeObservation> BY_ID =
            Comparator.comparing(observation -> observation.registration().nodeId());

    /** Number of successive polls that a node may leave unanswered before its last answer is discarded. */
    public static final int MAX_MISSED_POLLS = 2;

    /** Returns the state of a registered node that has not been polled yet. */
    static NodeObservation fresh(NodeRegistration registration) {
        return new NodeObservation(registration, Optional.empty(), 0, "", "");
    }

    NodeObservation answered(NodeStatus answer, String shownName) {
        return new NodeObservation(registration, Optional.of(answer), 0, "", shownName);
    }

    NodeObservation missed(String why, String shownName) {
        Optional<NodeStatus> kept = missed < MAX_MISSED_POLLS ? status : Optional.empty();
        return new NodeObservation(registration, kept, missed + 1, why, shownName);
    }

    /** Whether the node has been asked for its status, with or without an answer. */
    public boolean polled() {
        return status.isPresent() || missed > 0;
    }

    /**
     * Returns the id of the cluster that the node's rows belong to; empty if the node does not answer or has not
     * received a command yet.
     */
    public Optional<ClusterId> cluster() {
        return status.map(NodeStatus::getClusterId).filter(id -> !id.isEmpty()).map(ClusterId::new);
    }

    /** Whether the node reports that it holds some generation. */
    public boolean holdsAnything() {
        return status.filter(answer -> answer.getGenerationsCount() > 0).isPresent();
    }

    /** Whether the node holds some generation or has set one aside, so that it obeys its own cluster only. */
    public boolean hasRows() {
        return holdsAnything()
                || status.filter(answer -> answer.getSetAsideCount() > 0).isPresent();
    }

    /** Whether nothing is known to be in the node's memory. */
    public boolean isEmpty() {
        return status.filter(answer -> answer.getGenerationsCount() > 0 || answer.getMemoryUsedBytes() > 0)
                .isEmpty();
    }

    /** Whether the node can work for a cluster: it holds nothing yet, or rows of the same cluster. */
    public boolean mayServe(ClusterId clusterId) {
        return !hasRows() || cluster().map(clusterId::equals).orElse(true);
    }

    /** Whether the node has been asked for its status and does not answer. */
    public boolean isUnreachable() {
        return status.isEmpty() && missed > 0;
    }

    /** Returns what the node reports about a generation; empty if it does not hold that generation. */
    public Optional<GenerationStatus> held(long generation) {
        return status.flatMap(answer -> answer.getGenerationsList().stream()
                .filter(held -> held.getGeneration() == generation)
                .findFirst());
    }
}
