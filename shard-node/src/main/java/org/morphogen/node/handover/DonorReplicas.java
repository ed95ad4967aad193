package org.morphogen.node.handover;

import io.grpc.ClientInterceptor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.morphogen.server.cluster.ClusterId;
import org.morphogen.server.cluster.ClusterIdHeader;
import org.morphogen.transport.Endpoint;

/**
 * The replicas from which this node can copy what it lacks of a generation, as the party's leader named them last.
 * Thread-safe.
 */
public final class DonorReplicas {
    /** Maximum number of replicas that a leader may name. */
    public static final int MAX_ENDPOINTS = 16;

    private final Supplier<Optional<ClusterId>> cluster;
    private Named named = new Named(0, List.of());

    /** @param cluster this node's cluster, which the other replicas check */
    public DonorReplicas(Supplier<Optional<ClusterId>> cluster) {
        this.cluster = cluster;
    }

    /** Returns an interceptor that adds this node's cluster id to calls to other replicas, which check it. */
    ClientInterceptor statingCluster() {
        return ClusterIdHeader.sending(cluster);
    }

    /**
     * The replicas that a leader named as having what this node lacks.
     *
     * @param term term of the leader
     * @param endpoints addresses of the replicas, in order of preference
     */
    public record Named(long term, List<Endpoint> endpoints) {
        public Named {
            endpoints = List.copyOf(endpoints);
            if (endpoints.size() > MAX_ENDPOINTS) {
                throw new IllegalArgumentException(
                        "donors: " + endpoints.size() + " given, at most " + MAX_ENDPOINTS + " allowed");
            }
        }
    }

    /** Replaces the replicas to copy from, and wakes the callers of {@link #awaitOthers}. */
    public synchronized void name(Named now) {
        if (!now.equals(named)) {
            named = now;
            notifyAll();
        }
    }

    /** Returns the replicas from which rows can be copied now; there may be none. */
    public synchronized Named named() {
        return named;
    }

    /** Waits until the leader has named other replicas than {@code before}, at most for {@code longest}. */
    public synchronized void awaitOthers(Named before, Duration longest) throws InterruptedException {
        long untilNanos = System.nanoTime() + longest.toNanos();
        while (named.equals(before)) {
            long leftNanos = untilNanos - System.nanoTime();
            if (leftNanos <= 0) {
                return;
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
    }
}
