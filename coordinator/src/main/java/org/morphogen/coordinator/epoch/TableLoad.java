package org.morphogen.coordinator.epoch;

/**
 * How full a generation's fullest table was found at a block. Part of the generation's record in ZooKeeper.
 *
 * @param perMille the share of its rows that are taken, or of its bytes if rows hold several items
 * @param filledAt the first block at which a table was found to need a renewal; 0 if there is none
 */
public record TableLoad(long block, String table, int perMille, long filledAt) {
    /** Returns this load with what earlier checks have found. A check that is repeated after a reorg replaces the first. */
    public TableLoad after(TableLoad before) {
        return before.filledAt != 0 && before.filledAt < block
                ? new TableLoad(block, table, perMille, before.filledAt)
                : this;
    }

    public boolean needsRenewal() {
        return filledAt != 0;
    }
}
