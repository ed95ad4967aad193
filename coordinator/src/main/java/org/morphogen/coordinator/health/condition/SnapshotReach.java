package org.morphogen.coordinator.health.condition;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.snapshot.Manifest;

/** Finds out whether the served generation's snapshot could catch up, while a shard lacks rows. One thread polls; any may ask. */
public final class SnapshotReach {
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Supplier<Optional<ClusterView>> view;
    private final LongFunction<Optional<Manifest>> snapshots;
    private final Function<Manifest, Optional<String>> nextBlockProblem;
    private volatile Optional<Boolean> catchesUp = Optional.empty();

    /** Creates a watch that takes a generation's snapshot from {@code snapshots}, if this coordinator has it. */
    public SnapshotReach(
            Supplier<Optional<ClusterView>> view,
            LongFunction<Optional<Manifest>> snapshots,
            Function<Manifest, Optional<String>> nextBlockProblem) {
        this.view = view;
        this.snapshots = snapshots;
        this.nextBlockProblem = nextBlockProblem;
    }

    public void poll() {
        catchesUp = view.get()
                .map(ClusterView::getServing)
                .filter(serving -> serving.getShardsList().stream()
                        .anyMatch(shard -> shard.getReplicasList().stream().noneMatch(Replica::getReady)))
                .flatMap(serving -> snapshots
                        .apply(serving.getGeneration())
                        .map(snapshot ->
                                snapshot.block().number() >= serving.getHead().getBlockNumber()
                                        || nextBlockProblem.apply(snapshot).isEmpty()));
    }

    /** Returns what the last poll has found; empty if it had nothing to check. */
    public Optional<Boolean> catchesUp() {
        return catchesUp;
    }
}
