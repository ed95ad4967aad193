package org.morphogen.node.carousel;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.morphogen.fixture.Waits;
import org.morphogen.node.engine.Accumulators;
import org.morphogen.server.fairness.Peer;

/** Waits for the outcome of a scan, and closes the request. Fails if the outcome is reported twice. */
final class RecordingListener implements ScanListener {
    private final ScanRequest request;
    private final CompletableFuture<Optional<byte[]>> rows = new CompletableFuture<>();
    private volatile Optional<ScanAbort> abortReason = Optional.empty();
    private volatile boolean cancelled;
    private volatile boolean reportedTwice;

    RecordingListener(ScanRequest request) {
        this.request = request;
    }

    static RecordingListener start(Carousel carousel, ScanRequest request, long deadlineMillis) {
        RecordingListener listener = new RecordingListener(request);
        carousel.submit(Peer.LOCAL, request, deadlineMillis, listener);
        return listener;
    }

    void cancel() {
        cancelled = true;
    }

    /** Returns the rows of the only way; empty if the scan was aborted. */
    Optional<byte[]> await() throws InterruptedException, ExecutionException, TimeoutException {
        Optional<byte[]> found = rows.get(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (reportedTwice) {
            throw new IllegalStateException("the outcome was reported twice");
        }
        return found;
    }

    Optional<ScanAbort> abortReason() {
        return abortReason;
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public void completed(List<Accumulators> sums) {
        report(Optional.of(sums.getFirst().toBytes()));
    }

    @Override
    public void aborted(ScanAbort why) {
        abortReason = Optional.of(why);
        report(Optional.empty());
    }

    private void report(Optional<byte[]> outcome) {
        request.close();
        if (!rows.complete(outcome)) {
            reportedTwice = true;
        }
    }
}
