package org.morphogen.coordinator.following.blocks;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bounded cache whose callers share fetches. However often they ask, a value is fetched once while it is cached, and one that
 * cannot be had is tried again only after a pause. A fetch has a thread of its own, so it outlives a caller who gives up.
 * Thread-safe.
 */
final class FetchCache<K> {
    /** How long a caller waits for fetches. It is less than a client's deadline. */
    static final Duration MAX_WAIT = Duration.ofSeconds(8);

    static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(FetchCache.class);

    /** What an entry takes beside its value. */
    private static final int ENTRY_BYTES = 200;

    private final Map<K, ByteString> values;
    private final MonotonicClock clock;
    private final Map<K, CompletableFuture<Map<K, ByteString>>> running = new HashMap<>();

    /** Times of the failed fetches that may still be backing off, oldest first. */
    private final SequencedMap<K, Long> failedNanos = new LinkedHashMap<>();

    /** Fetches values. */
    interface Fetcher<K> {
        /** Returns the values of these keys, as far as they can be had. */
        Map<K, ByteString> fetch(List<K> keys) throws InterruptedException;
    }

    /** @param maxBytes beyond this, the least recently used values are evicted */
    FetchCache(long maxBytes, MonotonicClock clock) {
        this.clock = clock;
        this.values = CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumWeight(maxBytes)
                .weigher((K _, ByteString bytes) -> ENTRY_BYTES + bytes.size())
                .<K, ByteString>build()
                .asMap();
    }

    Optional<ByteString> cached(K key) {
        return Optional.ofNullable(values.get(key));
    }

    void put(K key, ByteString value) {
        values.put(key, value);
    }

    /** Removes the values of some keys, and returns them. */
    Map<K, ByteString> remove(Predicate<K> keys) {
        Map<K, ByteString> removed = new HashMap<>(Maps.filterKeys(values, keys::test));
        removed.keySet().forEach(values::remove);
        return removed;
    }

    /** Returns the value of one key, as {@link #getAll} does. */
    Optional<ByteString> get(K key, Fetcher<K> fetcher) throws InterruptedException {
        return Optional.ofNullable(getAll(Set.of(key), fetcher).get(key));
    }

    /** Returns the values of these keys, as far as they can be had within {@link #MAX_WAIT}. */
    Map<K, ByteString> getAll(Set<K> keys, Fetcher<K> fetcher) throws InterruptedException {
        Map<K, ByteString> found = new HashMap<>();
        long untilNanos = System.nanoTime() + MAX_WAIT.toNanos();
        for (CompletableFuture<Map<K, ByteString>> fetch : begin(keys, fetcher, found)) {
            try {
                found.putAll(Maps.filterKeys(
                        fetch.get(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS), keys::contains));
            } catch (TimeoutException | ExecutionException e) {
                LOG.debug("A fetch timed out", e);
            }
        }
        return found;
    }

    /** Adds the cached values to {@code found}, and returns the fetches of the others. */
    private synchronized Set<CompletableFuture<Map<K, ByteString>>> begin(
            Set<K> keys, Fetcher<K> fetcher, Map<K, ByteString> found) {
        while (!failedNanos.isEmpty()
                && clock.nanos() - failedNanos.firstEntry().getValue() >= RETRY_PAUSE.toNanos()) {
            failedNanos.pollFirstEntry();
        }
        Set<CompletableFuture<Map<K, ByteString>>> awaited = new HashSet<>();
        List<K> due = new ArrayList<>();
        for (K key : keys) {
            ByteString value = values.get(key);
            CompletableFuture<Map<K, ByteString>> fetch = running.get(key);
            if (value != null) {
                found.put(key, value);
            } else if (fetch != null) {
                awaited.add(fetch);
            } else if (!failedNanos.containsKey(key)) {
                due.add(key);
            }
        }
        if (!due.isEmpty()) {
            CompletableFuture<Map<K, ByteString>> fetch = new CompletableFuture<>();
            due.forEach(key -> running.put(key, fetch));
            awaited.add(fetch);
            Thread.ofVirtual().name("fetch").start(() -> run(due, fetcher, fetch));
        }
        return awaited;
    }

    private void run(List<K> keys, Fetcher<K> fetcher, CompletableFuture<Map<K, ByteString>> fetch) {
        Map<K, ByteString> fetched = Map.of();
        try {
            fetched = fetcher.fetch(keys);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("A fetch failed; the next request retries it", e);
        } finally {
            end(keys, fetched);
            fetch.complete(fetched);
        }
    }

    private synchronized void end(List<K> keys, Map<K, ByteString> fetched) {
        for (K key : keys) {
            running.remove(key);
            ByteString value = fetched.get(key);
            if (value != null) {
                values.put(key, value);
            } else {
                failedNanos.putLast(key, clock.nanos());
            }
        }
    }
}
