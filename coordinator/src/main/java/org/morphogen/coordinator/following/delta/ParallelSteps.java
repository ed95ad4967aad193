package org.morphogen.coordinator.following.delta;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/** Runs steps at the same time, each on a thread of its own, because they wait for answers of nodes. */
public final class ParallelSteps {
    private ParallelSteps() {}

    /**
     * Returns the results of all steps, in their order. Fails as the first step that fails does, or with UNAVAILABLE when the
     * waiting thread is interrupted.
     */
    public static <T> List<T> run(List<Supplier<T>> steps) {
        List<CompletableFuture<T>> running = steps.stream()
                .map(step -> CompletableFuture.supplyAsync(step, Thread::startVirtualThread))
                .toList();
        List<T> results = new ArrayList<>();
        for (CompletableFuture<T> step : running) {
            results.add(await(step));
        }
        return results;
    }

    /** Waits for a result. Fails as {@link #run} does. */
    public static <T> T await(CompletableFuture<T> future) {
        try {
            return future.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("Waiting for a node was interrupted.");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof MorphogenException failure) {
                throw failure;
            }
            throw new IllegalStateException("a call to a node failed unexpectedly", e);
        }
    }
}
