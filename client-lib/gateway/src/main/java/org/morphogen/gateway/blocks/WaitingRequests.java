package org.morphogen.gateway.blocks;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The wallet's requests that may wait for the upstream. One that its rate limit holds up for too long is left to go on in the
 * background, so that asking again makes progress. Thread-safe.
 */
public final class WaitingRequests {
    /** Less than the 30 s after which most wallets stop listening. */
    static final long MAX_WAIT_MILLIS = 24_000;

    private static final long MAX_BACKGROUND_MILLIS = 120_000;
    private static final int MAX_IN_BACKGROUND = 256;

    private record Wait(long since, CompletableFuture<?> work, CompletableFuture<Boolean> isInTime) {}

    /** A request's work, which goes on unless it has ended in time. */
    public record Outcome<T>(CompletableFuture<T> work, boolean isInTime) {
        /** Returns the result, or throws what the work has thrown, or that it is late. */
        public T get() throws InterruptedException {
            if (!isInTime) {
                throw Upstream.late();
            }
            return SharedFetches.await(work);
        }
    }

    private final LongSupplier millis;
    private final Set<Wait> waits = new HashSet<>();
    private final Set<CompletableFuture<?>> inBackground = new HashSet<>();
    private long lastLeftAt;

    WaitingRequests(LongSupplier millis) {
        this.millis = millis;
    }

    /** Begins a request's work, or takes it up again, and waits until it has ended or the rate limit has made it late. */
    public <T> Outcome<T> await(Supplier<CompletableFuture<T>> begin) throws InterruptedException {
        CompletableFuture<T> work;
        CompletableFuture<Boolean> isInTime;
        Wait wait;
        // The work must not come to a pause before its wait is known.
        synchronized (this) {
            long since = millis.getAsLong();
            work = begin.get();
            isInTime = work.handle((_, _) -> true);
            wait = new Wait(since, work, isInTime);
            waits.add(wait);
        }
        try {
            return new Outcome<>(work, SharedFetches.await(isInTime));
        } finally {
            leave(wait);
        }
    }

    private synchronized void leave(Wait wait) {
        if (waits.remove(wait) && !wait.work().isDone()) {
            inBackground.removeIf(CompletableFuture::isDone);
            inBackground.add(wait.work());
            lastLeftAt = millis.getAsLong();
        }
    }

    /** Ends the waits that have lasted too long. Called only while the rate limit holds calls up. */
    synchronized void expire() {
        for (Wait wait : List.copyOf(waits)) {
            if (millis.getAsLong() - wait.since() >= MAX_WAIT_MILLIS) {
                leave(wait);
                wait.isInTime().complete(false);
            }
        }
    }

    /** Returns whether the work in the background must end: there is too much, or nobody has asked again. */
    synchronized boolean areGivenUp() {
        return hasBackgroundWork()
                && (inBackground.size() > MAX_IN_BACKGROUND
                        || (waits.isEmpty() && millis.getAsLong() - lastLeftAt > MAX_BACKGROUND_MILLIS));
    }

    public synchronized boolean hasBackgroundWork() {
        inBackground.removeIf(CompletableFuture::isDone);
        return !inBackground.isEmpty();
    }
}
