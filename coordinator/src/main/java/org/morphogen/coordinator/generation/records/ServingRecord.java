package org.morphogen.coordinator.generation.records;

import java.util.List;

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
}
