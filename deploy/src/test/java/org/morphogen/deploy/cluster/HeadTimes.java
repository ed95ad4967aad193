package org.morphogen.deploy.cluster;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.WatchViewRequest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** Records when each block first became the head in a party's view. Thread-safe. */
final class HeadTimes implements AutoCloseable {
    private final ManagedChannel channel;
    private final Map<Bytes32, CompletableFuture<Long>> nanos = new ConcurrentHashMap<>();

    HeadTimes(Endpoint coordinator) {
        this.channel = GrpcChannels.channel(coordinator, TlsSettings.NONE, Thread::startVirtualThread);
        ClusterViewServiceGrpc.newStub(channel).watch(WatchViewRequest.getDefaultInstance(), new Views());
    }

    /** Waits until the block is the head; returns the {@link System#nanoTime} at which it became that. */
    long await(Bytes32 hash, Duration timeout) {
        try {
            return when(hash).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError("block " + hash + " does not become the head", e);
        }
    }

    private CompletableFuture<Long> when(Bytes32 hash) {
        return nanos.computeIfAbsent(hash, _ -> new CompletableFuture<>());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    private final class Views implements StreamObserver<ClusterView> {
        @Override
        public void onNext(ClusterView view) {
            byte[] hash = view.getServing().getHead().getBlockHash().toByteArray();
            when(Bytes32.of(hash)).complete(System.nanoTime());
        }

        @Override
        public void onError(Throwable thrown) {
            // The timeout in await reports this.
        }

        @Override
        public void onCompleted() {
            // The timeout in await reports this.
        }
    }
}
