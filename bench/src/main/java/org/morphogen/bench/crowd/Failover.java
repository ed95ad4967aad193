package org.morphogen.bench.crowd;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.morphogen.bench.measure.Spread;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.PartySettings;
import org.morphogen.client.lookup.Address;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.WatchViewRequest;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/**
 * The seconds that a new client takes to connect and read an account with its proof. A silent process is a port that takes
 * connections and never answers, as that of a stopped process does.
 *
 * @param silentReplica each shard of party 1 has a further replica that is silent, and stays in the view
 * @param hungCoordinator the first of party 0's two coordinators is silent
 */
public record Failover(Spread usual, Spread silentReplica, Spread hungCoordinator) {
    /** Replicas are chosen at random, so some clients never meet the silent one. */
    private static final int CLIENTS = 6;

    private static final int BACKLOG = 256;

    static Failover measure(LocalCluster cluster) throws IOException {
        List<Endpoint> zero = List.of(cluster.party(0).coordinator());
        List<Endpoint> one = List.of(cluster.party(1).coordinator());
        ManagedChannel real = GrpcChannels.channel(one.getFirst(), TlsSettings.NONE, Thread::startVirtualThread);
        try (ServerSocket port = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress())) {
            Endpoint silent = new Endpoint("127.0.0.1", port.getLocalPort());
            Endpoint changed = cluster.freeEndpoint();
            Server views = GrpcServers.server(
                            changed,
                            TlsSettings.NONE,
                            List.of(new WithReplica(real, silent)),
                            List.of(),
                            Thread::startVirtualThread)
                    .start();
            try {
                var _ = seconds(zero, one);
                return new Failover(
                        seconds(zero, one),
                        seconds(zero, List.of(changed)),
                        seconds(List.of(silent, zero.getFirst()), one));
            } finally {
                views.shutdownNow();
            }
        } finally {
            real.shutdownNow();
        }
    }

    private static Spread seconds(List<Endpoint> party0, List<Endpoint> party1) {
        List<Double> seconds = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            long begin = System.nanoTime();
            try (MorphogenClient client = MorphogenClient.connect(
                    ClientSettings.of(PartySettings.onLoopback(party0), PartySettings.onLoopback(party1)))) {
                var _ = client.account(Address.parse("0x" + "5a".repeat(20)));
                seconds.add((System.nanoTime() - begin) / 1e9);
            }
        }
        return Spread.of(seconds);
    }

    /** Serves a party's view with one more replica for each shard. No block comes meanwhile. */
    private static final class WithReplica extends ClusterViewServiceGrpc.ClusterViewServiceImplBase {
        private final ClusterView view;

        WithReplica(ManagedChannel coordinator, Endpoint further) {
            ClusterView.Builder changed =
                    ClusterViewServiceGrpc.newBlockingStub(coordinator)
                            .get(GetViewRequest.getDefaultInstance())
                            .toBuilder();
            changed.getServingBuilder()
                    .getShardsBuilderList()
                    .forEach(shard -> shard.addReplicas(shard.getReplicas(0).toBuilder()
                            .setNodeId("silent")
                            .setEndpoint(further.toString())
                            .clearWebEndpoint()));
            this.view = changed.build();
        }

        @Override
        public void get(GetViewRequest request, StreamObserver<ClusterView> client) {
            client.onNext(view);
            client.onCompleted();
        }

        @Override
        public void watch(WatchViewRequest request, StreamObserver<ClusterView> client) {
            client.onNext(view);
        }
    }
}
