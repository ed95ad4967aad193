package org.morphogen.coordinator.epoch;

/**
 * How full a generation's fullest table was found at a block. Part of the generation's record in ZooKeeper.
 *
 * @param perMille the share of its rows that are taken, or of its bytes if rows hold several items
 * @param filledAt the first block at which a table was found to need a renewal; 0 if there is none
 * @param gapless whether this party has made the check before that one too, or there was none. After a restore or a loss of
 *     its records it has not, and cannot know at which block the other party renews
 */
public record TableLoad(long block, String table, int perMille, long filledAt, boolean gapless) {
    /** Returns this load with what earlier checks have found. A check that is repeated after a reorg replaces the first. */
    public TableLoad after(TableLoad before) {
        return before.needsRenewal() && before.filledAt < block
                ? new TableLoad(block, table, perMille, before.filledAt, before.gapless)
                : new TableLoad(block, table, perMille, filledAt, before.block < block || before.gapless);
    }

    public boolean needsRenewal() {
        return filledAt != 0;
    }
}
