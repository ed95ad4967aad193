package org.morphogen.client.internal.view;

import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.Backoff;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TrustSettings;

/**
 * The coordinators of one party, any of which may be asked. Thread-safe.
 *
 * @param party 0 or 1
 * @param endpoints coordinators' endpoints, at least one
 * @param executor runs gRPC's callbacks
 */
public record Coordinators(int party, List<Endpoint> endpoints, TrustSettings tls, Executor executor) {
    static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));

    private static final long SHORTEST_TRY_MILLIS = 100;

    public Coordinators {
        endpoints = List.copyOf(endpoints);
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("coordinators: name at least one for each party");
        }
    }

    /** The calls that one attempt makes to a coordinator. */
    public interface Exchange<T> {
        /**
         * Makes the calls over the channel and returns their result. Throws a StatusRuntimeException if a call fails.
         */
        T over(ManagedChannel channel, Deadline deadline);
    }

    /** Returns the coordinator for the n-th attempt; the coordinators take turns. */
    Endpoint inTurn(int attempt) {
        return endpoints.get(Math.floorMod(attempt, endpoints.size()));
    }

    /** Asks one coordinator over a new channel. Fails with the failure that the coordinator or gRPC reported. */
    <T> T ask(Endpoint coordinator, Function<ManagedChannel, T> exchange) {
        ManagedChannel channel = GrpcChannels.channel(coordinator, tls, executor);
        try {
            return exchange.apply(channel);
        } catch (StatusRuntimeException e) {
            throw FailureCodec.fromStatus(name(coordinator), e);
        } finally {
            channel.shutdownNow();
        }
    }

    /**
     * Asks one coordinator after another until one answers or the deadline passes; then fails with the last failure. An
     * attempt gets at most half of the remaining time, so that a silent coordinator leaves time for the next.
     */
    public <T> T askAny(Deadline deadline, Exchange<T> exchange) {
        int failures = 0;
        for (int attempt = 0; ; attempt++) {
            try {
                return ask(inTurn(attempt), channel -> exchange.over(channel, halfOf(deadline)));
            } catch (MorphogenException e) {
                if (!e.reason().isRetryableAtAnotherCoordinator()) {
                    throw e;
                }
                if ((attempt + 1) % endpoints.size() == 0) {
                    pause(++failures, deadline);
                }
                if (deadline.timeRemaining(TimeUnit.MILLISECONDS) <= 0) {
                    throw e;
                }
            }
        }
    }

    /** Waits before all coordinators are asked again; fails with UNAVAILABLE if interrupted. */
    void pause(int failures, Deadline deadline) {
        try {
            long millis = BACKOFF.jitteredAfter(failures).toMillis();
            Thread.sleep(Math.clamp(deadline.timeRemaining(TimeUnit.MILLISECONDS), 0, millis));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("Party " + party + ": asking its coordinators was interrupted.");
        }
    }

    /** Returns the coordinator's name for logs and error messages. */
    public String name(Endpoint coordinator) {
        return "Party " + party + ", coordinator " + coordinator;
    }

    MorphogenException misbehaves(String what) {
        return FailureReason.PARTY_MISBEHAVES
                .because("Party " + party + ": " + what + ".")
                .with("party", Integer.toString(party));
    }

    /** Returns a deadline after half of the remaining time, which leaves the other half for another attempt. */
    static Deadline halfOf(Deadline deadline) {
        long remainingMillis = deadline.timeRemaining(TimeUnit.MILLISECONDS);
        return Deadline.after(Math.max(remainingMillis / 2, SHORTEST_TRY_MILLIS), TimeUnit.MILLISECONDS);
    }
}
