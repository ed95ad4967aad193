package org.morphogen.client.internal.view;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.Limits;
import org.morphogen.transport.Route;

/**
 * Finds out that a connection is dead, as all are after a change of network. Silence alone does not show it, since the
 * line may be slow or the process paused. But then a ping's answer still arrives before that of a later, new connection.
 */
final class Heartbeat {
    private static final Duration INTERVAL = Duration.ofSeconds(4);
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration GRACE = Duration.ofSeconds(1);

    /**
     * No server has this method, and each says so at once. HTTP/2's own pings would not do: servers hang up on
     * a client that sends them more often than every 15 s.
     */
    private static final MethodDescriptor<GetViewRequest, ClusterView> PING =
            ClusterViewServiceGrpc.getGetMethod().toBuilder()
                    .setFullMethodName(ClusterViewServiceGrpc.SERVICE_NAME + "/Ping")
                    .build();

    private final Ping ping;
    private final Runnable newConnection;
    private final Route route;

    /** Sends a ping over the connection. */
    interface Ping {
        Pong send();
    }

    /** The answer to a ping. */
    interface Pong {
        boolean arrivesWithin(Duration timeout) throws InterruptedException;
    }

    /** Creates a heartbeat; {@code newConnection} returns when a new connection has answered or failed. */
    Heartbeat(Ping ping, Runnable newConnection, Route route) {
        this.ping = ping;
        this.newConnection = newConnection;
        this.route = route;
    }

    static Heartbeat of(Coordinators party, Endpoint coordinator, ManagedChannel channel) {
        return new Heartbeat(() -> ping(channel), () -> pingAnew(party, coordinator), party.route());
    }

    /** Pings until the connection is dead, and returns for how long it has been silent. */
    Duration awaitDeath() throws InterruptedException {
        while (true) {
            Thread.sleep(INTERVAL);
            Optional<Duration> silence = check();
            if (silence.isPresent()) {
                return silence.get();
            }
        }
    }

    /** Pings once. If the connection is dead, returns for how long it has been silent at least. */
    Optional<Duration> check() throws InterruptedException {
        Pong pong = ping.send();
        if (pong.arrivesWithin(route.stretched(PING_TIMEOUT))) {
            return Optional.empty();
        }
        newConnection.run();
        return pong.arrivesWithin(route.stretched(GRACE))
                ? Optional.empty()
                : Optional.of(route.stretched(PING_TIMEOUT));
    }

    private static Pong ping(ManagedChannel channel) {
        CountDownLatch ended = new CountDownLatch(1);
        ClientCalls.futureUnaryCall(channel.newCall(PING, CallOptions.DEFAULT), GetViewRequest.getDefaultInstance())
                .addListener(ended::countDown, Runnable::run);
        return timeout -> ended.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private static void pingAnew(Coordinators party, Endpoint coordinator) {
        party.ask(coordinator, channel -> {
            try {
                return ping(channel).arrivesWithin(party.route().stretched(Limits.UNARY_DEADLINE));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        });
    }
}
