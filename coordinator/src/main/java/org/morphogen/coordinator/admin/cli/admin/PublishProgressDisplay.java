package org.morphogen.coordinator.admin.cli.admin;

import java.io.PrintWriter;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;
import org.jspecify.annotations.Nullable;
import org.morphogen.protocol.v1.PublishProgress;
import org.morphogen.protocol.v1.PublishProgress.Phase;

/**
 * Shows a publication's progress on standard error: a progress bar on a terminal, otherwise a line for each tenth of a
 * phase.
 * Not thread-safe.
 */
final class PublishProgressDisplay implements AutoCloseable {
    private final PrintWriter err;
    private final boolean terminal;
    private Phase phase = Phase.UNKNOWN;
    private String note = "";
    private long firstBlock;
    private int tenthsShown;
    private @Nullable ProgressBar bar;

    PublishProgressDisplay(PrintWriter err, boolean terminal) {
        this.err = err;
        this.terminal = terminal;
    }

    void show(PublishProgress progress) {
        boolean newPhase = progress.getPhase() != phase;
        phase = progress.getPhase();
        if (newPhase) {
            firstBlock = progress.getBlock();
            tenthsShown = 0;
        }
        if (terminal) {
            showBar(progress, newPhase);
        } else if (newPhase || !progress.getNote().equals(note) || isTenthMore(progress)) {
            err.println("generation " + progress.getGeneration() + " " + phase + counts(progress)
                    + timeLeft(progress.getMinutesLeft())
                    + (progress.getNote().isEmpty() ? "" : ": " + progress.getNote()));
            err.flush();
        }
        note = progress.getNote();
    }

    @Override
    public void close() {
        if (bar != null) {
            bar.close();
            bar = null;
        }
    }

    /** Whether another tenth of the phase is done since the last printed line. */
    private boolean isTenthMore(PublishProgress progress) {
        int tenths = (int) (10 * done(progress) / wanted(progress));
        boolean more = tenths > tenthsShown;
        tenthsShown = Math.max(tenths, tenthsShown);
        return more;
    }

    private long done(PublishProgress progress) {
        return progress.getTargetBlock() > 0
                ? Math.clamp(progress.getBlock() - firstBlock, 0, wanted(progress))
                : progress.getChunksReady();
    }

    private long wanted(PublishProgress progress) {
        return Math.max(
                1, progress.getTargetBlock() > 0 ? progress.getTargetBlock() - firstBlock : progress.getChunksWanted());
    }

    /** Returns the end of a sentence that says how long something still takes; empty while that is not known. */
    static String timeLeft(int minutes) {
        return minutes == 0 ? "" : ", about " + minutes + " min left";
    }

    private static String counts(PublishProgress progress) {
        if (progress.getTargetBlock() > 0) {
            return " (block " + progress.getBlock() + " of " + progress.getTargetBlock() + ")";
        }
        return progress.getChunksWanted() == 0
                ? ""
                : " (" + progress.getChunksReady() + "/" + progress.getChunksWanted() + ")";
    }

    private void showBar(PublishProgress progress, boolean newPhase) {
        long wanted = wanted(progress);
        if (newPhase || bar == null) {
            close();
            bar = new ProgressBarBuilder()
                    .setTaskName(phase.name())
                    .setInitialMax(wanted)
                    .setStyle(ProgressBarStyle.ASCII)
                    .build();
        }
        bar.maxHint(wanted);
        bar.stepTo(done(progress));
        bar.setExtraMessage(progress.getNote() + timeLeft(progress.getMinutesLeft()));
    }
}
