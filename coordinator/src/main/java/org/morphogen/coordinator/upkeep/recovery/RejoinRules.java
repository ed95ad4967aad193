package org.morphogen.coordinator.upkeep.recovery;

import java.util.Comparator;
import java.util.List;
import org.morphogen.coordinator.building.sizing.LoadLimit;
import org.morphogen.coordinator.building.state.StateTables;
import org.morphogen.failure.FailureReason;
import org.morphogen.snapshot.Manifest;

/**
 * What a party refuses when it joins the other one again. No operator watches that, and the state root proves only the rows.
 *
 * @param own the manifests that the party still has
 */
public record RejoinRules(List<Manifest> own) {
    /** Three weeks, of the 30 days that the other party's block archive keeps by default. */
    public static final long MAX_ARCHIVED_BLOCKS = 151_200;

    private static final String ANEW = "To take the other party's snapshot as it is, join it anew in an empty folder.";

    void requireReplaceable() {
        if (own.isEmpty()) {
            throw FailureReason.SNAPSHOT_UNKNOWN
                    .because("It has no manifest left that records its tables and its renewal schedule.")
                    .advising(ANEW);
        }
        if (own.stream()
                .flatMap(manifest -> manifest.tables().stream())
                .anyMatch(table -> !StateTables.ALL.contains(table.name()))) {
            throw FailureReason.SNAPSHOT_INVALID
                    .because("It has custom tables, which no state root proves.")
                    .advising("Restore a backup, or build and publish a snapshot with them at both parties.");
        }
    }

    /** A true snapshot can still be too old to catch up. */
    static void requireRecent(Manifest offered, Loss loss, long head) {
        if (offered.block().number() <= head - (loss.leavesRows() ? 0 : MAX_ARCHIVED_BLOCKS)) {
            throw FailureReason.SNAPSHOT_INVALID
                    .because("That party's snapshot is at block "
                            + offered.block().number() + ", which is too old to help.")
                    .advising("The party keeps its data, and tries again later.");
        }
    }

    void requireOwnSchedule(Manifest offered) {
        Manifest newest = own.stream()
                .max(Comparator.comparingLong(manifest -> manifest.block().number()))
                .orElseThrow();
        long earliest = own.stream().mapToLong(Manifest::renewAt).min().orElseThrow();
        if (offered.renewBlocks() != newest.renewBlocks()
                || !LoadLimit.checkBlocksOf(offered).equals(LoadLimit.checkBlocksOf(newest))
                || offered.renewAt() < earliest
                || offered.renewAt() - offered.block().number() > newest.renewBlocks()) {
            throw FailureReason.SNAPSHOT_INVALID
                    .because("That party's snapshot has a different renewal schedule.")
                    .advising("Ask its operator why. " + ANEW);
        }
    }
}
