package org.morphogen.server.cluster;

import org.morphogen.protocol.v1.CatchUp;

/** Words the progress of a catch-up alike for commands, the status page and the log. */
public final class CatchUpText {

    private CatchUpText() {}

    /** Returns a phrase such as "generation 1 at block 400 of 1100, 30%, about 9 min left". */
    public static String of(CatchUp progress) {
        return "generation %d at block %d of %d, %d%%%s"
                .formatted(
                        progress.getGeneration(),
                        progress.getBlock(),
                        progress.getTargetBlock(),
                        progress.getPercent(),
                        progress.getMinutesLeft() == 0 ? "" : ", about " + progress.getMinutesLeft() + " min left");
    }
}
