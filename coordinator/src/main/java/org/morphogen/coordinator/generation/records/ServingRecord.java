package org.morphogen.coordinator.generation.records;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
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
 * @param stallCode the code of its reason; a stored record may lack it
 */
public record ServingRecord(
        long generation,
        List<EpochRecord> window,
        String stalled,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
        String stallCode) {
    public ServingRecord {
        window = List.copyOf(window);
        if (window.isEmpty()) {
            throw new IllegalArgumentException("window: no epoch");
        }
        stalled = WindowRecord.kept(stalled);
    }

    public ServingRecord(long generation, List<EpochRecord> window, String stalled) {
        this(generation, window, stalled, "");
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
