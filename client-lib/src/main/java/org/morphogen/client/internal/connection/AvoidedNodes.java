package org.morphogen.client.internal.connection;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.morphogen.transport.Endpoint;

/** The nodes of one party that are asked last for a while. Thread-safe. */
public final class AvoidedNodes {
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);
    /** Finding a silent node again costs seconds and a hedge, so a client that asks seldom avoids it for longer. */
    private static final Duration AFTER_SILENCE = Duration.ofMinutes(1);

    private static final int QUERIES_AFTER_SILENCE = 100;

    private final LongSupplier nanoTime;
    private final Map<Endpoint, Until> avoided = new HashMap<>();
    private long queries;

    private record Until(long nanos, long queries, long failedNanos) {}

    AvoidedNodes(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Notes that a node has refused a call, or is not there. */
    public synchronized void failed(Endpoint node) {
        long now = nanoTime.getAsLong();
        Until before = avoided.get(node);
        avoided.put(
                node,
                before != null && contains(node)
                        ? new Until(before.nanos(), before.queries(), now)
                        : new Until(now + AFTER_FAILURE.toNanos(), 0, now));
    }

    /** Notes that a node has not answered in time, or that another has overtaken it. */
    public synchronized void wasSilent(Endpoint node) {
        long now = nanoTime.getAsLong();
        avoided.put(node, new Until(now + AFTER_SILENCE.toNanos(), queries + QUERIES_AFTER_SILENCE, now));
    }

    /** Notes that a node has answered a query. */
    public synchronized void answered(Endpoint node) {
        avoided.remove(node);
        queries++;
    }

    public synchronized boolean contains(Endpoint node) {
        Until until = avoided.get(node);
        return until != null && (nanoTime.getAsLong() - until.nanos() < 0 || queries < until.queries());
    }

    /** Returns whether a node has failed or was silent so recently that a hedge to it would be wasted. */
    public synchronized boolean hasJustFailed(Endpoint node) {
        Until until = avoided.get(node);
        return until != null && nanoTime.getAsLong() - until.failedNanos() < AFTER_FAILURE.toNanos();
    }

    synchronized void keepOnly(Set<Endpoint> nodes) {
        avoided.keySet().retainAll(nodes);
    }
}
