package org.morphogen.bench.wallet;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.WatchViewRequest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** Watches the parties' views beside a wallet, whose own connections mix them with blocks, and counts their bytes. Thread-safe. */
public final class ViewMeter implements AutoCloseable {
    private final LongAdder differences = new LongAdder();
    private final LongAdder whole = new LongAdder();
    private final List<ManagedChannel> channels;

    /** The bytes of all parties' views, as a wallet gets them, and as a client does that asks for whole views. */
    public record Bytes(long differences, long whole) {}

    ViewMeter(List<Endpoint> coordinators) {
        channels = coordinators.stream()
                .map(one -> GrpcChannels.channel(one, TlsSettings.NONE, Thread::startVirtualThread))
                .toList();
        for (ManagedChannel channel : channels) {
            watch(channel, true, differences);
            watch(channel, false, whole);
        }
    }

    private static void watch(ManagedChannel channel, boolean asDifferences, LongAdder bytes) {
        WatchViewRequest request =
                WatchViewRequest.newBuilder().setDifferences(asDifferences).build();
        ClusterViewServiceGrpc.newStub(channel).watch(request, new StreamObserver<>() {
            @Override
            public void onNext(ClusterView view) {
                bytes.add(view.getSerializedSize());
            }

            @Override
            public void onError(Throwable failure) {
                // The meter is closed, or a coordinator has died, which fails the wallet's requests too.
            }

            @Override
            public void onCompleted() {
                // Nothing waits for it.
            }
        });
    }

    Bytes bytes() {
        return new Bytes(differences.sum(), whole.sum());
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
