package org.morphogen.coordinator.generation.publication;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.morphogen.coordinator.cluster.placement.ReplicaRecord;
import org.morphogen.coordinator.cluster.placement.ShardRecord;
import org.morphogen.coordinator.following.epoch.ChainFollowerStatus;
import org.morphogen.coordinator.following.epoch.HeadPosition;
import org.morphogen.coordinator.generation.ChainFollowerStatuses;
import org.morphogen.coordinator.generation.nodes.PartyObservation;
import org.morphogen.coordinator.generation.records.EpochRecord;
import org.morphogen.coordinator.generation.records.GenerationStore;

/**
 * Decides when a new generation, which catches up with the chain, may replace the served one: when it has reached the
 * served generation's block, or has stayed a few blocks behind for long. If the served generation is stuck, the newest
 * block of the chain counts instead. For the leader's thread only.
 */
final class CatchUpCheck {
    private final long generation;
    private final GenerationStore store;
    private final ChainFollowerStatuses statuses;
    private final NearHeadDetector nearHead = new NearHeadDetector();
    /** Since when each node has failed to apply blocks without a break, by node id. */
    private final Map<String, Long> failingSinceNanos = new HashMap<>();

    CatchUpCheck(long generation, GenerationStore store, ChainFollowerStatuses statuses) {
        this.generation = generation;
        this.store = store;
        this.statuses = statuses;
    }

    /** Returns the number of the block that the new generation has reached. */
    long block() {
        return head().block().number();
    }

    /** Returns the number of the block that the new generation has to reach; its own block if nothing is served. */
    long target() {
        return store.serving()
                .map(served -> served.window().getLast().block().number())
                .orElse(block());
    }

    /** Returns why the new generation is stuck at its block; empty while new blocks are applied to it. */
    String stalled() {
        return statuses.of(generation).map(ChainFollowerStatus::stalled).orElse("");
    }

    /** Whether the new generation has caught up with the chain and may be served. */
    boolean isDone() {
        Optional<ChainFollowerStatus> status = statuses.of(generation);
        long behind = target() - block();
        boolean nearForLong = nearHead.update(behind, head().epoch());
        if (status.isEmpty() || status.get().position() == HeadPosition.UNKNOWN || !allNodesAreAtHead(status.get())) {
            return false;
        }
        return behind <= 0 || nearForLong || (servedIsStalled() && status.get().position() == HeadPosition.NEWEST);
    }

    /**
     * Returns the nodes that have failed to apply blocks to the new generation for longer than {@code timeout}, by id,
     * each with its problem. Call this in each round of the leader's work.
     */
    Map<String, String> failingNodes(long nowNanos, Duration timeout) {
        Map<String, String> failing = new TreeMap<>(
                statuses.of(generation).map(status -> status.stall().nodes()).orElse(Map.of()));
        failingSinceNanos.keySet().retainAll(failing.keySet());
        failing.keySet()
                .removeIf(
                        node -> nowNanos - failingSinceNanos.computeIfAbsent(node, _ -> nowNanos) <= timeout.toNanos());
        failing.replaceAll((_, problem) -> "is not applying blocks: " + problem);
        return failing;
    }

    /** Whether each shard has a node that can answer the new generation's head. */
    boolean isAnswerable(PartyObservation now) {
        return statuses.of(generation)
                .filter(status -> store.assignment(generation).orElseThrow().shards().stream()
                        .allMatch(shard -> hasReplicaAtHead(shard, status, now)))
                .isPresent();
    }

    private boolean servedIsStalled() {
        return store.serving()
                .flatMap(served -> statuses.of(served.generation()))
                .filter(served -> !served.stalled().isEmpty())
                .isPresent();
    }

    private boolean allNodesAreAtHead(ChainFollowerStatus status) {
        return store.assignment(generation)
                .orElseThrow()
                .replicas()
                .map(ReplicaRecord::nodeId)
                .allMatch(status.atHead()::contains);
    }

    private boolean hasReplicaAtHead(ShardRecord shard, ChainFollowerStatus status, PartyObservation now) {
        return shard.replicas().stream()
                .map(ReplicaRecord::nodeId)
                .anyMatch(node -> status.atHead().contains(node) && now.isLoaded(generation, shard, node));
    }

    private EpochRecord head() {
        return store.windowRecord(generation).orElseThrow().head();
    }
}
