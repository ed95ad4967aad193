package org.morphogen.coordinator.following.blocks;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.snapshot.BlockInfo;

/** Views that a test dictates. No other one comes by itself, so nobody waits. */
final class FakeViews implements ViewSource {
    private volatile ClusterView view = ClusterView.getDefaultInstance();
    private volatile Optional<ClusterView> coming = Optional.empty();

    static ClusterView of(List<BlockInfo> window) {
        ServedGeneration.Builder serving = ServedGeneration.newBuilder().setGeneration(1);
        window.forEach(block -> serving.addWindowBuilder()
                .setBlockNumber(block.number())
                .setBlockHash(DeltaCodec.bytes(block.hash()))
                .setStateRoot(DeltaCodec.bytes(block.stateRoot())));
        return ClusterView.newBuilder()
                .setServing(serving.setHead(serving.getWindow(window.size() - 1)))
                .build();
    }

    void show(ClusterView next) {
        view = next;
    }

    /** Shows a view only to whoever waits for it. */
    void showLate(ClusterView next) {
        coming = Optional.of(next);
    }

    @Override
    public ClusterView current() {
        return view;
    }

    @Override
    public boolean awaitOther(ClusterView seen, Duration wait) {
        Optional<ClusterView> next = coming;
        coming = Optional.empty();
        next.ifPresent(this::show);
        return next.isPresent();
    }
}
