package org.morphogen.coordinator.health.condition;

import com.google.common.base.CharMatcher;
import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.coordinator.upkeep.recovery.RecoverFrom;

/**
 * Who looks after a party besides its operator, so that advice leaves out what happens by itself.
 *
 * @param adminSettings the admin.yaml of the {@code morphogen party} that runs the servers; empty in a cluster of one's own
 * @param hasMembers whether that party has several machines
 */
public record Supervision(Optional<Path> adminSettings, boolean hasMembers, RecoverFrom recoverFrom) {
    /** The operator does everything. */
    public static final Supervision NONE = new Supervision(Optional.empty(), false, RecoverFrom.NONE);

    private static final CharMatcher NEEDS_NO_QUOTES =
            CharMatcher.forPredicate(Character::isLetterOrDigit).or(CharMatcher.anyOf("_./-"));

    boolean isSupervised() {
        return adminSettings.isPresent();
    }

    /** Whether the leader recovers lost rows and records. */
    boolean recovers() {
        return recoverFrom != RecoverFrom.NONE;
    }

    /** Returns an administrator's command for this party, in quotes. */
    String admin(String arguments) {
        String config = adminSettings
                .map(Path::toString)
                .map(file -> "--config " + (NEEDS_NO_QUOTES.matchesAllOf(file) ? file : '"' + file + '"') + " ")
                .orElse("");
        return "'morphogen admin " + config + arguments + "'";
    }

    /** Returns the advice for a cluster of one's own, for a party of one machine, or for one with members. */
    String choose(String ownCluster, String oneMachine, String members) {
        if (!isSupervised()) {
            return ownCluster;
        }
        return hasMembers ? members : oneMachine;
    }
}
