package org.morphogen.party.notify;

import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.PartyWarning;

/**
 * A party's state in codes alone, so that it can leave the machine.
 *
 * @param reasons the names of its problems, warnings and {@link Code}s
 */
public record PartyHealth(boolean isDown, SortedSet<String> reasons) {
    /** What the coordinator cannot report. */
    public enum Code {
        STARTING,
        START_FAILED,
        COORDINATOR_UNREACHABLE,
        MACHINE_AWAY,
        DISK_FULL,
        REJOINING,
        REPAIRS_RECUR,
        CANNOT_HEAL
    }

    public static PartyHealth of(PartyCondition condition) {
        SortedSet<String> reasons = new TreeSet<>();
        condition
                .getProblemsList()
                .forEach(problem -> reasons.add(problem.getKind().name()));
        if (!condition.getRecovery().getSource().isEmpty()) {
            reasons.add(Code.REJOINING.name());
        }
        // The operators have chosen their engines, so that is no trouble to call them about.
        condition.getWarningsList().stream()
                .filter(warning -> warning.getKind() != PartyWarning.Kind.FOLDS_OFF)
                .forEach(warning -> reasons.add(warning.getKind().name()));
        return new PartyHealth(
                condition.getState() != PartyCondition.State.SERVING
                        && condition.getState() != PartyCondition.State.DEGRADED,
                reasons);
    }

    public static PartyHealth down(Code code) {
        return new PartyHealth(true, new TreeSet<>(Set.of(code.name())));
    }

    public PartyHealth with(Code code, boolean holds) {
        SortedSet<String> more = new TreeSet<>(reasons);
        if (holds) {
            more.add(code.name());
        }
        return new PartyHealth(isDown, more);
    }
}
