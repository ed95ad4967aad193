package org.morphogen.coordinator.health.condition;

import java.time.Duration;
import java.util.Optional;

/**
 * What a party can recover from, so that advice names only what exists.
 *
 * @param backup the newest one
 * @param snapshot the served generation's, if this coordinator's disk has it, unless the block after it cannot be read
 * @param healAfter how long a node is away before others take over its rows
 */
public record Fallbacks(Optional<Copy> backup, Optional<Copy> snapshot, boolean followsChain, Duration healAfter) {
    public static final Fallbacks NONE = new Fallbacks(Optional.empty(), Optional.empty(), true, Duration.ZERO);

    /** The state at a block, under a name that commands take. */
    public record Copy(String name, long block, Duration age) {}

    /** Returns the cheapest way to get rows again by hand when no node has them: the copy with the least to catch up. */
    String wayBack(Supervision supervision) {
        return snapshot.filter(
                        own -> backup.isEmpty() || own.block() >= backup.get().block())
                .map(own -> "run %s (that snapshot is of block %d)."
                        .formatted(supervision.admin("publish " + own.name() + " --again"), own.block()))
                .or(() -> restore(supervision))
                .orElse("have the other party run 'morphogen admin save', download that snapshot with 'morphogen"
                        + " snapshot fetch', and publish it: this coordinator has neither a backup nor a"
                        + " snapshot that can catch up.");
    }

    Optional<String> restore(Supervision supervision) {
        return backup.map(newest -> "run %s (newest backup: block %d, %s old)."
                .formatted(supervision.admin("restore"), newest.block(), roughly(newest.age())));
    }

    private static String roughly(Duration age) {
        if (age.toHours() >= 48) {
            return age.toDays() + " days";
        }
        return age.toMinutes() >= 120 ? age.toHours() + " hours" : Math.max(0, age.toMinutes()) + " min";
    }
}
