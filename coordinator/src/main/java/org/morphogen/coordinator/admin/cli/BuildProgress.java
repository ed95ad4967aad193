package org.morphogen.coordinator.admin.cli;

import java.io.Console;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.progress.BuildListener.Stage;
import org.morphogen.snapshot.BlockInfo;

/**
 * Shows the progress of {@code morphogen snapshot build}. Draws a progress bar for each stage if there is a terminal, and
 * else prints a line each minute, both with the time that the stage still takes. Always prints a line when the keys of a
 * table did not fit and other hash seeds are tried. Thread-safe.
 */
final class BuildProgress implements BuildListener, AutoCloseable {
    private static final int UPDATE_MILLIS = 200;
    private static final long UNKNOWN = -1;
    private static final long NANOS_PER_LINE = Duration.ofMinutes(1).toNanos();

    private final PrintWriter err;
    private final boolean terminal;
    private final LongSupplier nanoTime;
    private final Shown writing = new Shown();
    private final Shown other = new Shown();

    BuildProgress(PrintWriter err, boolean terminal, LongSupplier nanoTime) {
        this.err = err;
        this.terminal = terminal;
        this.nanoTime = nanoTime;
    }

    /** Creates a display that draws progress bars only if this process has a terminal. */
    static BuildProgress onConsole(PrintWriter err) {
        return new BuildProgress(
                err,
                Optional.ofNullable(System.console()).map(Console::isTerminal).orElse(false),
                System::nanoTime);
    }

    /** A table is written while the next one is in an earlier stage, so two stages can be shown at a time. */
    @Override
    public synchronized void progress(String table, Stage stage, long done, long of) {
        (stage == Stage.WRITING ? writing : other).progress(stage.text() + " " + table, done, of);
    }

    /** One stage of the build on the display. */
    private final class Shown {
        private String task = "";
        private long taskStart;
        /** Excluded from the speed: the slots, like a resumed build, start partway through the export. */
        private long doneAtStart;

        private long lastLine;
        private Optional<ProgressBar> bar = Optional.empty();

        void progress(String now, long done, long of) {
            if (!now.equals(task)) {
                close();
                task = now;
                taskStart = nanoTime.getAsLong();
                lastLine = taskStart;
                doneAtStart = done;
                bar = terminal ? Optional.of(draw(now, done, of)) : Optional.empty();
            }
            bar.ifPresent(drawn -> drawn.stepTo(done));
            if (!terminal && nanoTime.getAsLong() - lastLine >= NANOS_PER_LINE) {
                lastLine = nanoTime.getAsLong();
                print(now + ": " + (of == 0 ? done + " so far" : 100 * done / of + "%" + timeLeft(done, of)));
            }
        }

        private String timeLeft(long done, long of) {
            double perUnit = (double) (lastLine - taskStart) / Math.max(1, done - doneAtStart);
            long minutes = Math.round(perUnit * (of - done) / NANOS_PER_LINE);
            return ", " + (minutes == 0 ? "less than a minute" : minutes + " min") + " left";
        }

        void close() {
            bar.ifPresent(ProgressBar::close);
            bar = Optional.empty();
            task = "";
        }
    }

    private static ProgressBar draw(String task, long done, long of) {
        return new ProgressBarBuilder()
                .setTaskName(task)
                .setInitialMax(of == 0 ? UNKNOWN : of)
                .startsFrom(done, Duration.ZERO)
                .setUpdateIntervalMillis(UPDATE_MILLIS)
                .setStyle(ProgressBarStyle.ASCII)
                .build();
    }

    @Override
    public synchronized void placementFailed(String table, int attempt) {
        close();
        print("Placing the keys of " + table + " again with other hash seeds (attempt " + (attempt + 1)
                + "). That is normal: not all seeds give every key a row.");
    }

    @Override
    public synchronized void blockKnown(BlockInfo block) {
        close();
        print("The snapshot is of block " + block.number() + ", " + block.hash() + ", state root " + block.stateRoot());
    }

    @Override
    public synchronized void readingGoesOn(long entries) {
        print(
                entries == 0
                        ? "The interrupted build read a different export, or its files are gone; reading from"
                                + " the start."
                        : "Resuming after entry " + entries
                                + " of the state, where the previous build stopped. A pipe or a compressed file is"
                                + " first read up to there.");
    }

    /** Prints a line in place of the progress bars. */
    synchronized void notice(String line) {
        close();
        print(line);
    }

    private void print(String line) {
        err.println(line);
        err.flush();
    }

    /** Removes the current progress bars. */
    @Override
    public synchronized void close() {
        writing.close();
        other.close();
    }
}
