package org.morphogen.coordinator.upkeep.saving;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.morphogen.coordinator.cluster.membership.KeptEpoch;
import org.morphogen.coordinator.cluster.membership.NodeLink;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.KeepEpochRequest;

/** Has nodes keep an epoch readable until this is closed, however long its rows are copied. Thread-safe. */
final class KeepingNodes implements AutoCloseable {
    private static final Duration LONGEST = Duration.ofHours(6);
    private static final Duration ANSWER_DEADLINE = Duration.ofSeconds(10);

    private final Map<String, Keeping> nodes;

    private record Keeping(NodeLink node, KeptEpoch epoch) {}

    /** Asks all these nodes, by node id, and does not wait for their answers. */
    KeepingNodes(Map<String, NodeLink> nodes, KeepEpochRequest request) {
        this.nodes = nodes.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, entry -> keep(entry.getValue(), request)));
    }

    private static Keeping keep(NodeLink node, KeepEpochRequest request) {
        KeptEpoch epoch = node.keepEpoch(request, LONGEST);
        epoch.begun().orTimeout(ANSWER_DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
        return new Keeping(node, epoch);
    }

    /** Returns the connection to a node once it keeps the epoch; fails with the reason why it does not. */
    NodeLink node(String id) {
        Keeping keeping = Optional.ofNullable(nodes.get(id))
                .orElseThrow(() -> FailureReason.UNAVAILABLE.because("Node " + id + " is not ready."));
        try {
            keeping.epoch().begun().join();
            return keeping.node();
        } catch (CompletionException e) {
            throw e.getCause() instanceof MorphogenException known
                    ? known
                    : FailureReason.UNAVAILABLE
                            .because("Node " + id + " does not answer.")
                            .causedBy(e);
        }
    }

    @Override
    public void close() {
        nodes.values().forEach(keeping -> keeping.epoch().close());
    }
}
