package org.morphogen.coordinator;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.morphogen.coordinator.generation.records.EpochRecord;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/** A fake coordinator of party 1, which serves the view that a test sets. */
final class FakeOtherParty implements AutoCloseable {
    private final Server server;
    private final AtomicInteger asked = new AtomicInteger();
    private volatile ClusterView view = ClusterView.newBuilder().setParty(1).build();

    FakeOtherParty() {
        try {
            server = GrpcServers.server(
                            new Endpoint("127.0.0.1", 0),
                            TlsSettings.NONE,
                            List.of(new View()),
                            List.of(),
                            Thread::startVirtualThread)
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Endpoint endpoint() {
        return new Endpoint("127.0.0.1", server.getPort());
    }

    /** Returns how often somebody has asked for the view. */
    int asked() {
        return asked.get();
    }

    /** Serves a snapshot at its own block, with the earlier ones as still answered. */
    void serve(SnapshotDirectory snapshot, SnapshotDirectory... earlier) {
        view = ClusterView.newBuilder()
                .setParty(1)
                .setServing(generation(snapshot))
                .addAllEarlier(
                        Stream.of(earlier).map(FakeOtherParty::generation).toList())
                .build();
    }

    void listCoordinators(String... addresses) {
        view = view.toBuilder().addAllCoordinators(List.of(addresses)).build();
    }

    private static ServedGeneration generation(SnapshotDirectory snapshot) {
        EpochBinding base =
                EpochRecord.base(snapshot.digest(), snapshot.manifest().block()).binding();
        return ServedGeneration.newBuilder()
                .setGeneration(1)
                .setSnapshotDigest(ByteString.copyFrom(snapshot.digest().bytes()))
                .setBaseEpoch(base)
                .setHead(base)
                .addWindow(base)
                .build();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private final class View extends ClusterViewServiceGrpc.ClusterViewServiceImplBase {
        @Override
        public void get(GetViewRequest request, StreamObserver<ClusterView> reply) {
            asked.incrementAndGet();
            reply.onNext(view);
            reply.onCompleted();
        }
    }
}
