package org.morphogen.coordinator.building.cuckoo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.morphogen.row.RowItem;

/**
 * Replaces leaves in small copies of mainnet's tries, at the loads that tables have when a new snapshot must take over.
 * Every group always finds a row.
 */
class BinsChurnTest {
    private static final double ACCOUNTS_LOAD = 0.88;
    private static final double SLOTS_LOAD = 0.93;

    @Test
    @Tag("slow")
    void groupsOfAccountsFindRows() {
        SplittableRandom random = new SplittableRandom(1);
        replaceLeaves(100_000, MainnetTries.accounts(1_400_000, random), ACCOUNTS_LOAD, random, "seed 1");
    }

    @Test
    @Tag("slow")
    void groupsOfSlotsFindRows() {
        SplittableRandom random = new SplittableRandom(1);
        replaceLeaves(100_000, MainnetTries.slots(1_000_000, random), SLOTS_LOAD, random, "seed 1");
    }

    /** Takes some ten minutes. As many leaves come and go as a table of 10 million has in four times its life. */
    @Test
    @Tag("soak")
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void groupsFindRowsFortyMillionTimes() {
        for (long seed = 1; seed <= 2; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            replaceLeaves(20_000_000, MainnetTries.accounts(1_400_000, random), ACCOUNTS_LOAD, random, "seed " + seed);
            replaceLeaves(20_000_000, MainnetTries.slots(10_000_000, random), SLOTS_LOAD, random, "seed " + seed);
        }
    }

    private static void replaceLeaves(
            int times, MainnetTries tries, double load, SplittableRandom random, String when) {
        GroupSizes sizes = new GroupSizes();
        tries.moveTo(sizes);
        GroupTable table = new GroupTable(sizes.rowsPerWay(load), 2 * sizes.groups, random);
        tries.moveTo(table);
        for (int i = 0; i < times; i++) {
            tries.replaceLeaf();
        }
        assertThat(table.unplaced()).as(when).isZero();
        assertThat(table.load()).as(when).isBetween(load - 0.01, load + 0.02);
    }

    /** Counts groups and their bytes, to choose the size of a table. */
    private static final class GroupSizes implements TrieModel.Groups {
        private int groups;
        private long bytes;

        long rowsPerWay(double load) {
            return (long) (bytes / (3 * load * GroupTable.SCHEMA.itemBytes()));
        }

        @Override
        public int put(int item, int contentBytes) {
            groups++;
            bytes += RowItem.OVERHEAD_BYTES + contentBytes;
            return TrieModel.NONE;
        }

        @Override
        public void remove(int item) {}
    }
}
