package org.morphogen.deploy.demo;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.PartySettings;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.BlockHeaders;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.FetchRequest;
import org.morphogen.protocol.v1.FilePiece;
import org.morphogen.protocol.v1.GetHeadersRequest;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.OverflowRequest;
import org.morphogen.protocol.v1.OverflowResponse;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.protocol.v1.SnapshotServiceGrpc;
import org.morphogen.protocol.v1.WatchViewRequest;
import org.morphogen.protocol.v1.WayRows;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.server.web.WebSocketServer;
import org.morphogen.server.web.WebSocketSettings;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.PartyHeader;
import org.morphogen.transport.TlsSettings;

/**
 * A party that lies. It passes everything on to an honest party of the demo, but changes a bit in each row that the party's
 * nodes return. Clients reach it like any other party, over the network. Thread-safe.
 */
final class LyingParty implements AutoCloseable {
    private final int party;
    private final Supplier<Endpoint> freeEndpoint;
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Server> servers = new ArrayList<>();
    private final List<WebSocketServer> doors = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    /** The lying node that stands before each honest one, by the honest node's endpoint. */
    private final Map<String, Doors> nodes = new HashMap<>();

    private final Doors coordinator;

    /** Where programs reach a process that lies, and where web pages do. */
    private record Doors(Endpoint endpoint, Endpoint web) {}

    /**
     * Starts to listen.
     *
     * @param party number of the party, 0 or 1
     * @param honest a coordinator of the honest party
     * @param freeEndpoint returns loopback endpoints that nobody else uses
     */
    LyingParty(int party, Endpoint honest, Supplier<Endpoint> freeEndpoint) {
        this.party = party;
        this.freeEndpoint = freeEndpoint;
        ManagedChannel channel = connect(honest);
        this.coordinator = listen(List.of(new Views(channel), new Files(channel)));
    }

    /**
     * Puts a party that lies in the place of party 1, and returns whether a read notices it. A client cannot know which
     * party has lied, only that the answers prove nothing.
     */
    static boolean isCaught(
            LocalCluster cluster, ClientSettings honest, HeaderSource headers, Consumer<MorphogenClient> read) {
        try (LyingParty liar = new LyingParty(1, cluster.party(1).coordinator(), cluster::freeEndpoint)) {
            ClientSettings settings = new ClientSettings(
                    honest.party0(),
                    PartySettings.onLoopback(List.of(liar.coordinator())),
                    honest.connectTimeout(),
                    honest.lookupDeadline(),
                    honest.maxAttempts(),
                    honest.maxKeysPerMessage(),
                    honest.roundPause(),
                    honest.maxCodeBytes());
            try (MorphogenClient client = MorphogenClient.connect(settings.withMaxAge(honest.maxAge()), headers)) {
                read.accept(client);
                return false;
            } catch (MorphogenException e) {
                return e.reason() == FailureReason.PROOF_INVALID;
            }
        }
    }

    /** Returns the endpoint that clients take for a coordinator of the party. */
    Endpoint coordinator() {
        return coordinator.endpoint();
    }

    /** Returns where web pages reach that coordinator. */
    Endpoint web() {
        return coordinator.web();
    }

    private synchronized ManagedChannel connect(Endpoint honest) {
        ManagedChannel channel = GrpcChannels.channel(honest, TlsSettings.NONE, executor);
        channels.add(channel);
        return channel;
    }

    private synchronized Doors listen(List<BindableService> services) {
        Endpoint endpoint = freeEndpoint.get();
        try {
            servers.add(GrpcServers.server(
                            endpoint,
                            TlsSettings.NONE,
                            services.stream()
                                    .map(service -> PartyHeader.withParty(party, service))
                                    .toList(),
                            List.of(),
                            executor)
                    .start());
            WebSocketServer port = WebSocketServer.open(
                    new WebSocketSettings(freeEndpoint.get(), Optional.empty(), List.of(), List.of()),
                    Optional.empty(),
                    List.of(),
                    party,
                    services,
                    executor);
            doors.add(port);
            return new Doors(endpoint, port.endpoint());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized Doors before(String honestNode) {
        return nodes.computeIfAbsent(honestNode, node -> listen(List.of(new Node(connect(Endpoint.parse(node))))));
    }

    /** Names the lying nodes instead of the honest ones. */
    private ClusterView changed(ClusterView view) {
        ClusterView.Builder changed = view.toBuilder();
        if (changed.hasServing()) {
            change(changed.getServingBuilder());
        }
        changed.getEarlierBuilderList().forEach(this::change);
        return changed.build();
    }

    private void change(ServedGeneration.Builder generation) {
        for (Shard.Builder shard : generation.getShardsBuilderList()) {
            for (Replica.Builder replica : shard.getReplicasBuilderList()) {
                Doors lying = before(replica.getEndpoint());
                replica.setEndpoint(lying.endpoint().toString())
                        .setWebEndpoint(lying.web().toString());
            }
        }
    }

    /** Changes one bit in the first row of every way. It arrives unchanged in the row that the client asked for. */
    private static QueryAnswer changed(QueryAnswer answer) {
        if (!answer.hasRows()) {
            return answer;
        }
        QueryAnswer.Builder changed = answer.toBuilder();
        for (WayRows.Builder way : changed.getRowsBuilder().getWaysBuilderList()) {
            byte[] rows = way.getRows().toByteArray();
            rows[0] ^= 1;
            way.setRows(ByteString.copyFrom(rows));
        }
        return changed.build();
    }

    @Override
    public synchronized void close() {
        servers.forEach(Server::shutdownNow);
        doors.forEach(port -> port.close(Duration.ZERO));
        channels.forEach(ManagedChannel::shutdownNow);
        executor.shutdownNow();
    }

    /** Passes messages on, each after a change. */
    private record Relay<T>(StreamObserver<T> to, UnaryOperator<T> change) implements StreamObserver<T> {
        @Override
        public void onNext(T message) {
            to.onNext(change.apply(message));
        }

        @Override
        public void onError(Throwable failure) {
            to.onError(failure);
        }

        @Override
        public void onCompleted() {
            to.onCompleted();
        }
    }

    private final class Views extends ClusterViewServiceGrpc.ClusterViewServiceImplBase {
        private final ClusterViewServiceGrpc.ClusterViewServiceStub honest;

        Views(ManagedChannel channel) {
            this.honest = ClusterViewServiceGrpc.newStub(channel);
        }

        @Override
        public void get(GetViewRequest request, StreamObserver<ClusterView> client) {
            honest.get(request, new Relay<>(client, LyingParty.this::changed));
        }

        @Override
        public void watch(WatchViewRequest request, StreamObserver<ClusterView> client) {
            honest.watch(request, new Relay<>(client, LyingParty.this::changed));
        }

        @Override
        public void getHeaders(GetHeadersRequest request, StreamObserver<BlockHeaders> client) {
            honest.getHeaders(request, client);
        }
    }

    private static final class Files extends SnapshotServiceGrpc.SnapshotServiceImplBase {
        private final SnapshotServiceGrpc.SnapshotServiceStub honest;

        Files(ManagedChannel channel) {
            this.honest = SnapshotServiceGrpc.newStub(channel);
        }

        @Override
        public void fetch(FetchRequest request, StreamObserver<FilePiece> client) {
            honest.fetch(request, client);
        }
    }

    private static final class Node extends QueryServiceGrpc.QueryServiceImplBase {
        private final QueryServiceGrpc.QueryServiceStub honest;

        Node(ManagedChannel channel) {
            this.honest = QueryServiceGrpc.newStub(channel);
        }

        @Override
        public StreamObserver<QueryRequest> query(StreamObserver<QueryAnswer> client) {
            return honest.query(new Relay<>(client, LyingParty::changed));
        }

        @Override
        public void overflow(OverflowRequest request, StreamObserver<OverflowResponse> client) {
            honest.overflow(request, client);
        }
    }
}
