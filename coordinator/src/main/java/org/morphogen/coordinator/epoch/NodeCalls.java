package org.morphogen.coordinator.epoch;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.coordinator.membership.KnownNodes;
import org.morphogen.coordinator.membership.MissingChunks;
import org.morphogen.coordinator.membership.NodeLink;
import org.morphogen.coordinator.membership.NodeObservation;
import org.morphogen.coordinator.placement.ShardRecord;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.protocol.v1.NodeStatus;

/**
 * What the leader needs for calls to the nodes of its party.
 *
 * @param nodes the registered nodes of the party
 * @param deadline deadline of each call
 * @param steps notified of each step in applying blocks, so that tests can crash the process there
 */
record NodeCalls(KnownNodes nodes, int party, long term, Duration deadline, ChainStepListener steps) {
    /** The default window of releases up to 0.4.0, whose nodes do not state theirs. */
    private static final int EARLIER_WINDOW_EPOCHS = 64;

    Optional<NodeLink> link(String nodeId) {
        return nodes.link(nodeId);
    }

    /**
     * Whether the node answered the last request for its status. Nodes that did not are not called, because a call that
     * hangs would delay the others.
     */
    boolean answers(String nodeId) {
        return observation(nodeId)
                .filter(observation -> observation.status().isPresent() && observation.missed() == 0)
                .isPresent();
    }

    /** Returns what the node last reported about a generation; empty if it does not hold the generation. */
    Optional<GenerationStatus> held(String nodeId, long generation) {
        return observation(nodeId).flatMap(observation -> observation.held(generation));
    }

    /**
     * Whether a node that is at the head can answer for a shard: it has not named one of the shard's chunks as missing, and
     * knows of all of its chunks.
     */
    boolean isWhole(String nodeId, FollowedGeneration followed, ShardRecord shard) {
        return held(nodeId, followed.generation())
                .map(held -> held.getChunksWanted()
                                >= followed.assignment().chunksOf(nodeId).size()
                        && (held.getMissingChunksCount() == 0
                                || MissingChunks.among(shard.chunks(), held).isEmpty()))
                .orElse(true);
    }

    /** Returns how many epochs all of the generation's nodes keep, as far as they answer. */
    int keptEpochs(FollowedGeneration followed) {
        Map<String, NodeObservation> observations = nodes.observations();
        return followed.assignment()
                .holders()
                .flatMap(replica -> Stream.ofNullable(observations.get(replica.nodeId())))
                .flatMap(node ->
                        node.status().map(status -> keptEpochs(status, node.held(followed.generation()))).stream())
                .min(Comparator.naturalOrder())
                .orElse(Integer.MAX_VALUE);
    }

    private static int keptEpochs(NodeStatus status, Optional<GenerationStatus> held) {
        long epochs = status.getWindowEpochs() > 0
                ? status.getWindowEpochs()
                : held.map(has -> has.getHead().getEpoch() - has.getOldest().getEpoch() + 1)
                        .orElse(0L);
        return Math.clamp(epochs, EARLIER_WINDOW_EPOCHS, Integer.MAX_VALUE);
    }

    private Optional<NodeObservation> observation(String nodeId) {
        return Optional.ofNullable(nodes.observations().get(nodeId));
    }
}
