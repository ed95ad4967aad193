package org.morphogen.coordinator.cluster.leadership;

/**
 * The record in ZooKeeper of the newest leader and its term.
 *
 * @param term grows with every new leader, from 1
 * @param coordinatorId the coordinator that leads, if it is alive
 */
public record TermRecord(long term, String coordinatorId) {
    public TermRecord {
        if (term < 1) {
            throw new IllegalArgumentException("term: counts from 1");
        }
    }
}
