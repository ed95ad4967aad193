package org.morphogen.bench.crowd;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.morphogen.protocol.v1.OverflowRequest;
import org.morphogen.protocol.v1.OverflowResponse;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.protocol.v1.PlainResponse;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.PartyHeader;
import org.morphogen.transport.TlsSettings;

/** Stands before a node of party 0, and tells a recorder what passes. Thread-safe. */
final class RecordingNode implements AutoCloseable {
    private final int index;
    private final Recorder recorder;
    private final ManagedChannel channel;
    private final Server server;

    RecordingNode(int index, Endpoint node, Endpoint listen, Recorder recorder) throws IOException {
        this.index = index;
        this.recorder = recorder;
        channel = GrpcChannels.channel(node, TlsSettings.NONE, Thread::startVirtualThread);
        server = GrpcServers.server(
                        listen,
                        TlsSettings.NONE,
                        List.of(PartyHeader.withParty(0, new Service())),
                        List.of(),
                        Thread::startVirtualThread)
                .start();
    }

    private final class Service extends QueryServiceGrpc.QueryServiceImplBase {
        private final QueryServiceGrpc.QueryServiceStub node = QueryServiceGrpc.newStub(channel);

        @Override
        public StreamObserver<QueryRequest> query(StreamObserver<QueryAnswer> client) {
            return new Tap<>(node.query(new Tap<>(client, _ -> recorder.answered())), request -> {
                if (!request.getCancel()) {
                    recorder.query(index, request);
                }
            });
        }

        @Override
        public void readPlain(PlainRequest request, StreamObserver<PlainResponse> client) {
            recorder.plainRead(index, request);
            node.readPlain(request, client);
        }

        @Override
        public void overflow(OverflowRequest request, StreamObserver<OverflowResponse> client) {
            node.overflow(request, client);
        }
    }

    private record Tap<T>(StreamObserver<T> to, Consumer<T> listener) implements StreamObserver<T> {
        @Override
        public void onNext(T message) {
            listener.accept(message);
            to.onNext(message);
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

    @Override
    public void close() {
        server.shutdownNow();
        channel.shutdownNow();
    }
}
