package org.morphogen.bench.crowd;

import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.morphogen.bench.measure.LoopbackCallers;
import org.morphogen.bench.wallet.MeteredNode;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.protocol.v1.AdminServiceGrpc;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.StatusRequest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/**
 * How long a first call over a new connection takes, while idle connections hold all that a process has room for.
 *
 * @param client the longer of its calls to the coordinator and to a node
 * @param node the longer of its calls to the coordinator and to another node's own port
 * @param idle how many connections each process was offered
 * @param open how many the node had open then
 */
public record Newcomers(Duration client, Duration node, Duration administrator, int idle, long open) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Fails if one of them does not get in. */
    static Newcomers measure(LocalParty party, MeteredNode node) throws IOException {
        int idle = (int) (1.1 * node.metric("morphogen_connections_limit"));
        Endpoint coordinator = party.coordinator();
        Duration view;
        Duration fromNode;
        Duration status;
        try (IdleConnections _ = new IdleConnections(coordinator, idle)) {
            view = time(
                    LoopbackCallers.channel(0, coordinator),
                    channel -> ClusterViewServiceGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(TIMEOUT)
                            .get(GetViewRequest.getDefaultInstance()));
            fromNode = time(member(coordinator), Newcomers::check);
            status = time(
                    member(coordinator),
                    channel -> AdminServiceGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(TIMEOUT)
                            .status(StatusRequest.getDefaultInstance()));
        }
        try (IdleConnections _ = new IdleConnections(node.clients(), idle)) {
            long open = Math.round(node.metric("morphogen_connections_open"));
            return new Newcomers(
                    longer(view, time(LoopbackCallers.channel(0, node.clients()), Newcomers::check)),
                    longer(fromNode, time(member(party.node(0)), Newcomers::check)),
                    status,
                    idle,
                    open);
        }
    }

    public Duration longest() {
        return longer(client, longer(node, administrator));
    }

    private static ManagedChannel member(Endpoint to) {
        return GrpcChannels.channel(to, TlsSettings.NONE, Thread::startVirtualThread);
    }

    private static void check(ManagedChannel channel) {
        var _ = HealthGrpc.newBlockingStub(channel)
                .withDeadlineAfter(TIMEOUT)
                .check(HealthCheckRequest.getDefaultInstance());
    }

    private static Duration time(ManagedChannel channel, Consumer<ManagedChannel> call) {
        long begin = System.nanoTime();
        try {
            call.accept(channel);
            return Duration.ofNanos(System.nanoTime() - begin);
        } finally {
            channel.shutdownNow();
        }
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }
}
