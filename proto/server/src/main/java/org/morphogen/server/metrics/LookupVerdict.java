package org.morphogen.server.metrics;

import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;

/** The one answer to "can clients look up right now?", for the command, the page and the metric. */
public final class LookupVerdict {
    private LookupVerdict() {}

    public static boolean isYes(PartyCondition condition) {
        return condition.getState() == PartyCondition.State.SERVING
                || condition.getState() == PartyCondition.State.DEGRADED;
    }

    /** Returns the answer with its reason; it begins with "yes" or "no". */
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
        String yes = condition.hasCommonBlock()
                ? "yes, both parties answer for block " + condition.getCommonBlock() + "."
                : "yes at this party, for block "
                        + status.getView().getServing().getHead().getBlockNumber()
                        + ". The other party is not checked; that needs 'otherParty'.";
        boolean rowsDiffer =
                condition.getProblemsList().stream().anyMatch(problem -> problem.getKind() == Problem.Kind.ROWS_DIFFER);
        return rowsDiffer ? yes + " Some fail, because rows differ." : yes;
    }
}
