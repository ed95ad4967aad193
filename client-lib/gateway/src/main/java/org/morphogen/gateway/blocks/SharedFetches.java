package org.morphogen.gateway.blocks;

import com.google.common.base.Throwables;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Lets all who want something while it is fetched share that fetch, and its failure. Thread-safe. */
public final class SharedFetches<K, V> {
    private final Map<K, CompletableFuture<V>> running = new HashMap<>();

    /** Something that may wait for the upstream. */
    public interface Work<V> {
        V run() throws InterruptedException;
    }

    /** The fetch has a thread of its own, so a caller that leaves does not end it for the others. */
    V once(K key, Work<V> fetch) throws InterruptedException {
        CompletableFuture<V> shared;
        synchronized (this) {
            shared = running.computeIfAbsent(
                    key,
                    _ -> begin(() -> {
                        try {
                            return fetch.run();
                        } finally {
                            forget(key);
                        }
                    }));
        }
        return await(shared);
    }

    private synchronized void forget(K key) {
        var _ = running.remove(key);
    }

    /** Begins work on a thread of its own. */
    public static <V> CompletableFuture<V> begin(Work<V> work) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return work.run();
                    } catch (InterruptedException e) {
                        throw new IllegalStateException("nothing interrupts this thread", e);
                    }
                },
                Thread.ofVirtual().name("upstream-fetch")::start);
    }

    /** Returns the result of such work, or throws what it has thrown. */
    static <V> V await(CompletableFuture<V> work) throws InterruptedException {
        try {
            return work.get();
        } catch (ExecutionException e) {
            Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
            throw new IllegalStateException(e);
        }
    }
}
