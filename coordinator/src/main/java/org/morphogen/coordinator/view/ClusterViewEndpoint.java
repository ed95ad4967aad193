package org.morphogen.coordinator.view;

import io.grpc.stub.StreamObserver;
import java.util.Set;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.BlockHeaders;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetHeadersRequest;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.WatchViewRequest;

/**
 * Serves the cluster view to clients: on which nodes they find which chunks, at which epochs, and the headers of these
 * epochs' blocks. Thread-safe.
 */
public final class ClusterViewEndpoint extends ClusterViewServiceGrpc.ClusterViewServiceImplBase {
    private static final int MAX_HEADERS = 100;

    private final ServedView view;
    private final WindowHeaders headers;

    public ClusterViewEndpoint(ServedView view, WindowHeaders headers) {
        this.view = view;
        this.headers = headers;
    }

    @Override
    public void get(GetViewRequest request, StreamObserver<ClusterView> reply) {
        reply.onNext(view.current());
        reply.onCompleted();
    }

    @Override
    public void watch(WatchViewRequest request, StreamObserver<ClusterView> reply) {
        view.watch(reply);
    }

    @Override
    public void getHeaders(GetHeadersRequest request, StreamObserver<BlockHeaders> reply) {
        if (request.getBlockNumbersCount() > MAX_HEADERS) {
            throw FailureReason.REQUEST_INVALID.because("block_numbers: must be at most " + MAX_HEADERS + ".");
        }
        try {
            reply.onNext(BlockHeaders.newBuilder()
                    .addAllHeaders(headers.find(view.current(), Set.copyOf(request.getBlockNumbersList())))
                    .build());
            reply.onCompleted();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("The coordinator is stopping.");
        }
    }
}
