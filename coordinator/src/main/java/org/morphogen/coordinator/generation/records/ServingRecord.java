package org.morphogen.coordinator.generation.records;

import java.util.List;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.EpochBinding;

/**
 * The record in ZooKeeper of what the party serves.
 *
 * @param generation the served generation
 * @param window epochs that clients can query, oldest first; the last is the head: the newest that every shard can
 *     answer
 * @param stalled full explanation why the generation is stuck at its head; empty while new blocks are applied to it
 */
public record ServingRecord(long generation, List<EpochRecord> window, String stalled) {
    public ServingRecord {
        window = List.copyOf(window);
        if (window.isEmpty()) {
            throw new IllegalArgumentException("window: no epoch");
        }
        stalled = WindowRecord.kept(stalled);
    }

    /**
     * Returns the view with the older epochs of this record too. A view leaves them out while the replicas that keep them
     * are away, but a reorg can still reach them.
     */
    public ClusterView withWholeWindow(ClusterView view) {
        List<EpochBinding> recorded = window.stream().map(EpochRecord::binding).toList();
        int epochs = recorded.indexOf(view.getServing().getHead()) + 1;
        if (epochs <= view.getServing().getWindowCount()) {
            return view;
        }
        return view.toBuilder()
                .setServing(view.getServing().toBuilder()
                        .clearChangeLists()
                        .clearWindow()
                        .addAllWindow(recorded.subList(0, epochs)))
                .build();
    }
}
