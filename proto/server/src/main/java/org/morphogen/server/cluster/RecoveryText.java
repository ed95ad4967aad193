package org.morphogen.server.cluster;

import org.morphogen.protocol.v1.RecoveryStatus;

/** Words the progress of a recovery alike for commands and a party's output. */
public final class RecoveryText {
    private RecoveryText() {}

    /** Returns a phrase such as "from the other party: fetching, 30%"; empty while nothing is fetched. */
    public static String of(RecoveryStatus progress) {
        return progress.getSource().isEmpty()
                ? ""
                : "from " + progress.getSource() + ": " + progress.getStep()
                        + (progress.getPercent() == 0 ? "" : ", " + progress.getPercent() + "%");
    }
}
