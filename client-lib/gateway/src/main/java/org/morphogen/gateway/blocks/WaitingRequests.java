package org.morphogen.gateway.blocks;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tracks the wallet's JSON-RPC requests that wait for the upstream RPC provider. A request that the rate limit delays
 * too long times out, but its work continues in the background, so that a retry makes progress. Thread-safe.
 */
public final class WaitingRequests {
    /**
     * How long a JSON-RPC request may wait for the RPC provider's rate limit: less than the 30 s after which most
     * wallets give up.
     */
    static final long MAX_WAIT_MILLIS = 24_000;

    private static final long MAX_BACKGROUND_MILLIS = 120_000;
    private static final int MAX_IN_BACKGROUND = 256;

    private record Wait(long since, CompletableFuture<?> work, CompletableFuture<Boolean> isInTime) {}

    /**
     * The result of waiting for the work that answers a JSON-RPC request. If {@code isInTime} is false, the wait has
     * timed out, and the work continues in the background.
     */
    public record Outcome<T>(CompletableFuture<T> work, boolean isInTime) {
        /**
         * Returns the JSON-RPC request's result or rethrows its exception. Throws a rate-limit error if the wait has
         * timed out.
         */
        public T get() throws InterruptedException {
            if (!isInTime) {
                throw Upstream.rateLimitTimeout();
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

    /**
     * Waits for the work that answers a JSON-RPC request, which {@code begin} starts or finds already running. The wait
     * times out if the RPC provider's rate limit delays the work too long.
     */
    public <T> Outcome<T> await(Supplier<CompletableFuture<T>> begin) throws InterruptedException {
        CompletableFuture<T> work;
        CompletableFuture<Boolean> isInTime;
        Wait wait;
        // Start the work and add it to `waits` atomically, so that a concurrent timeout check cannot miss it.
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

    /**
     * Times out the wallet's JSON-RPC requests that have waited too long for the RPC provider. Called only while calls
     * are delayed by its rate limit.
     */
    synchronized void expire() {
        inBackground.removeIf(CompletableFuture::isDone);
        for (Wait wait : List.copyOf(waits)) {
            if (millis.getAsLong() - wait.since() >= MAX_WAIT_MILLIS) {
                leave(wait);
                wait.isInTime().complete(false);
            }
        }
    }

    /**
     * Returns whether to cancel the fetches that continue in the background for timed-out JSON-RPC requests: true if
     * there are too many, or the wallet has stopped retrying those requests.
     */
    synchronized boolean shouldCancelBackgroundWork() {
        return hasBackgroundWork()
                && (backgroundCount() > MAX_IN_BACKGROUND
                        || (waits.isEmpty() && millis.getAsLong() - lastLeftAt > MAX_BACKGROUND_MILLIS));
    }

    public synchronized boolean hasBackgroundWork() {
        return backgroundCount() > 0;
    }

    private long backgroundCount() {
        return inBackground.stream().filter(work -> !work.isDone()).count();
    }
}
