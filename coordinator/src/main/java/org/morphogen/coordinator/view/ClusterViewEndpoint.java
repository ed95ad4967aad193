package org.morphogen.coordinator.view;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.BlockHeaders;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetAccessListRequest;
import org.morphogen.protocol.v1.GetHeadersRequest;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.PackedAccessList;
import org.morphogen.protocol.v1.WatchViewRequest;
import org.morphogen.snapshot.BlockInfo;

/**
 * Serves the cluster view to clients: on which nodes they find which chunks, at which epochs, and the headers and access lists of these
 * epochs' blocks. Thread-safe.
 */
public final class ClusterViewEndpoint extends ClusterViewServiceGrpc.ClusterViewServiceImplBase {
    private static final int MAX_HEADERS = 100;

    private final ServedView view;
    private final WindowParts headers;
    private final WindowParts accessLists;

    public ClusterViewEndpoint(ServedView view, WindowParts headers, WindowParts accessLists) {
        this.accessLists = accessLists;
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
        Set<Long> numbers = Set.copyOf(request.getBlockNumbersList());
        reply.onNext(BlockHeaders.newBuilder()
                .addAllHeaders(find(headers, block -> numbers.contains(block.number())))
                .build());
        reply.onCompleted();
    }

    @Override
    public void getAccessList(GetAccessListRequest request, StreamObserver<PackedAccessList> reply) {
        byte[] hash = request.getBlockHash().toByteArray();
        PackedAccessList.Builder list = PackedAccessList.newBuilder();
        find(accessLists, block -> Arrays.equals(block.hash().bytes(), hash)).forEach(list::setGzip);
        reply.onNext(list.build());
        reply.onCompleted();
    }

    private List<ByteString> find(WindowParts parts, Predicate<BlockInfo> isWanted) {
        try {
            return parts.find(view.current(), isWanted);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("The coordinator is stopping.");
        }
    }
}
