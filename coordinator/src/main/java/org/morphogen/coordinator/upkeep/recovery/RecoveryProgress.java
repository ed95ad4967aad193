package org.morphogen.coordinator.upkeep.recovery;

import com.google.common.collect.EvictingQueue;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Queue;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.progress.BuildListener.Stage;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.RecoveryNotice;
import org.morphogen.protocol.v1.RecoveryStatus;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a coordinator reports of its recovery, and the means by which a fetch is cancelled. Thread-safe. */
final class RecoveryProgress implements BuildListener {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryProgress.class);
    private static final int MAX_NOTICES = 16;

    /** The step that reads from another machine. Its progress comes by the chunk, of up to 1 GiB. */
    static final String FETCHING = "fetching";

    private static final Duration MAX_IDLE = Duration.ofMinutes(30);

    private final InstantSource clock;
    private final Queue<RecoveryNotice> notices = EvictingQueue.create(MAX_NOTICES);
    private final RecoveryStatus.Builder status = RecoveryStatus.newBuilder();
    private long lastMillis;
    private Instant worked = Instant.EPOCH;
    private volatile boolean cancelled;

    RecoveryProgress(InstantSource clock) {
        this.clock = clock;
    }

    void notice(String text) {
        notice(text, false);
    }

    synchronized void notice(String text, boolean rejoins) {
        LOG.warn(text);
        lastMillis = Math.max(lastMillis + 1, clock.millis());
        notices.add(RecoveryNotice.newBuilder()
                .setTime(lastMillis)
                .setText(text)
                .setRejoins(rejoins)
                .build());
    }

    synchronized void step(String source, String step) {
        requireWanted();
        worked = clock.instant();
        status.setSource(source).setStep(step).clearPercent();
    }

    synchronized boolean hangs() {
        return status.getStep().equals(FETCHING) && clock.instant().isAfter(worked.plus(MAX_IDLE));
    }

    void cancel() {
        cancelled = true;
    }

    boolean isCancelled() {
        return cancelled;
    }

    /** Call it when a step has ended. */
    synchronized void reset() {
        status.clear();
        cancelled = false;
    }

    synchronized RecoveryStatus status() {
        return status.clone().addAllNotices(notices).build();
    }

    private void requireWanted() {
        if (cancelled) {
            throw FailureReason.UNAVAILABLE.because("The recovery was cancelled.");
        }
    }

    @Override
    public synchronized void progress(String table, Stage stage, long done, long total) {
        requireWanted();
        worked = clock.instant();
        status.setPercent(total <= 0 ? 0 : Math.clamp(100 * done / total, 0, 100));
    }

    @Override
    public void placementFailed(String table, int attempt) {}

    @Override
    public void blockKnown(BlockInfo block) {}
}
