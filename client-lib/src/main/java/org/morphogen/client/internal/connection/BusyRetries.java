package org.morphogen.client.internal.connection;

import io.grpc.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.morphogen.failure.MorphogenException;

/** How long to wait before a node that has said BUSY is asked again. */
public final class BusyRetries {
    private static final long FIRST_MILLIS = 100;
    private static final int MAX_DOUBLINGS = 5;

    private BusyRetries() {}

    /**
     * Returns what the node has asked for, but at least a time that doubles, and up to a quarter more at random. Empty if the
     * failure names no time, or one past the deadline.
     *
     * @param retries how often the same request has waited already
     */
    public static Optional<Duration> pause(MorphogenException failure, int retries, Deadline deadline) {
        return failure.retryAfter()
                .map(asked -> Math.max(asked.toMillis(), FIRST_MILLIS << Math.min(retries, MAX_DOUBLINGS)))
                .map(millis -> millis + ThreadLocalRandom.current().nextLong(1 + millis / 4))
                .filter(millis -> millis < deadline.timeRemaining(TimeUnit.MILLISECONDS))
                .map(Duration::ofMillis);
    }

    /** Makes a call, and makes it again after each {@link #pause} that its failure allows. */
    public static <T> CompletableFuture<T> whileBusy(Supplier<CompletableFuture<T>> call, Deadline deadline) {
        return whileBusy(call, deadline, 0);
    }

    private static <T> CompletableFuture<T> whileBusy(
            Supplier<CompletableFuture<T>> call, Deadline deadline, int retries) {
        return call.get().exceptionallyCompose(failed -> {
            Throwable cause = failed instanceof CompletionException ? failed.getCause() : failed;
            Optional<Duration> pause =
                    cause instanceof MorphogenException known ? pause(known, retries, deadline) : Optional.empty();
            if (pause.isEmpty()) {
                return CompletableFuture.failedFuture(failed);
            }
            Executor later = CompletableFuture.delayedExecutor(pause.get().toMillis(), TimeUnit.MILLISECONDS);
            return CompletableFuture.runAsync(() -> {}, later)
                    .thenCompose(paused -> whileBusy(call, deadline, retries + 1));
        });
    }
}
