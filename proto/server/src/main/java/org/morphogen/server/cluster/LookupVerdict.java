package org.morphogen.server.cluster;

import java.time.Duration;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.ProbeCoverage;
import org.morphogen.protocol.v1.Problem;

/** The one answer to "can clients look up right now?", for the command, the page and the metric. */
public final class LookupVerdict {
    /** Why a party is not checked in the moments after its addresses have changed. */
    public static final String PENDING = "a lookup is being tried";

    private LookupVerdict() {}

    /** Returns whether the answer is about to change, because a first lookup is under way. */
    public static boolean isPending(PartyCondition condition) {
        ProbeCoverage probes = condition.getProbes();
        return isYes(condition)
                && (probes.getOwnNotChecked().equals(PENDING)
                        || probes.getOtherNotChecked().equals(PENDING));
    }

    /** Returns whether nothing is known to keep clients from it. What could not be tried is no outage. */
    public static boolean isYes(PartyCondition condition) {
        return condition.getState() == PartyCondition.State.SERVING
                || condition.getState() == PartyCondition.State.DEGRADED;
    }

    /** Returns the answer with its reason; it begins with "yes" if a lookup has just succeeded, else with "no" or "not checked". */
    public static String text(PartyStatus status) {
        PartyCondition condition = status.getCondition();
        if (!isYes(condition)) {
            // The gravest problem stands first.
            return "no. "
                    + condition.getProblemsList().stream()
                            .findFirst()
                            .map(Problem::getDescription)
                            .orElse("The party's state is not known.");
        }
        boolean rowsDiffer =
                condition.getProblemsList().stream().anyMatch(problem -> problem.getKind() == Problem.Kind.ROWS_DIFFER);
        return tried(status)
                + (condition.getFollowsNoChain() ? " This party is not following a chain; set 'ethereumNode'." : "")
                + (rowsDiffer ? " Some lookups fail, because rows differ." : "");
    }

    private static String tried(PartyStatus status) {
        PartyCondition condition = status.getCondition();
        ProbeCoverage probes = condition.getProbes();
        String block = "block "
                + (condition.hasCommonBlock()
                        ? condition.getCommonBlock()
                        : status.getView().getServing().getHead().getBlockNumber())
                + (condition.hasBlockAgeSeconds()
                        ? ", which is " + age(Duration.ofSeconds(condition.getBlockAgeSeconds())) + " old."
                        : ".");
        String own = condition.hasProbes()
                ? probes.getOwnNotChecked()
                : "this coordinator's release does not run test lookups";
        if (!own.isEmpty()) {
            boolean otherAnswers =
                    condition.hasProbes() && probes.getOtherNotChecked().isEmpty();
            return "not checked at this party: " + own + ". "
                    + (condition.hasCommonBlock() ? "Both parties list " : "It lists ") + block
                    + (otherAnswers ? " The other party answers." : "");
        }
        return probes.getOtherNotChecked().isEmpty()
                ? "yes, both parties answer for " + block
                : "yes at this party, for " + block + " The other party is not checked; " + probes.getOtherNotChecked()
                        + ".";
    }

    /** Returns a block's age in a unit that suits it. */
    public static String age(Duration age) {
        if (age.toHours() >= 48) {
            return age.toDays() + " days";
        }
        if (age.toMinutes() >= 120) {
            return age.toHours() + " hours";
        }
        return age.toMinutes() >= 10 ? age.toMinutes() + " min" : age.toSeconds() + " s";
    }
}
