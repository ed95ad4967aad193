package org.morphogen.coordinator.generation.view;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import org.morphogen.coordinator.following.archive.BlockParts;
import org.morphogen.coordinator.following.blocks.ChangeLists;
import org.morphogen.coordinator.following.blocks.ServedBlocks;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.BlockHeaders;
import org.morphogen.protocol.v1.BlockPart;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetAccessListRequest;
import org.morphogen.protocol.v1.GetBlockRequest;
import org.morphogen.protocol.v1.GetChangeListRequest;
import org.morphogen.protocol.v1.GetHeadersRequest;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.PackedAccessList;
import org.morphogen.protocol.v1.WatchViewRequest;
import org.morphogen.server.fairness.FairShares;
import org.morphogen.server.grpc.OpenCall;
import org.morphogen.server.grpc.RefusalCounters.Refusal;

/**
 * Serves the cluster view to clients: on which nodes they find which chunks, and at which epochs. Also serves what all clients
 * fetch of blocks alike. Thread-safe.
 */
public final class ClusterViewEndpoint extends ClusterViewServiceGrpc.ClusterViewServiceImplBase {
    private static final int MAX_HEADERS = 100;

    /** Bounds the queue for the execution client. */
    private static final int MAX_CALLS_FOR_OLD_BLOCKS = 64;

    private final ServedView view;
    private final ServedBlocks blocks;
    private final ChangeLists changeLists;
    private final FairShares oldBlockCalls = new FairShares(MAX_CALLS_FOR_OLD_BLOCKS, FairShares.Victim.NEWEST);
    private final LargeSends largeSends = new LargeSends(Runtime.getRuntime().maxMemory() / 4);

    private interface Search<T> {
        T run() throws InterruptedException;
    }

    public ClusterViewEndpoint(ServedView view, ServedBlocks blocks, ChangeLists changeLists) {
        this.view = view;
        this.blocks = blocks;
        this.changeLists = changeLists;
    }

    @Override
    public void get(GetViewRequest request, StreamObserver<ClusterView> reply) {
        reply.onNext(view.forClients());
        reply.onCompleted();
    }

    @Override
    public void watch(WatchViewRequest request, StreamObserver<ClusterView> reply) {
        view.watch(reply, request.getDifferences());
    }

    @Override
    public void getHeaders(GetHeadersRequest request, StreamObserver<BlockHeaders> reply) {
        if (request.getBlockNumbersCount() > MAX_HEADERS) {
            throw FailureReason.REQUEST_INVALID.because("block_numbers: must be at most " + MAX_HEADERS + ".");
        }
        Set<Long> numbers = Set.copyOf(request.getBlockNumbersList());
        Runnable done = admit(numbers);
        try {
            reply.onNext(BlockHeaders.newBuilder()
                    .addAllHeaders(run(() -> blocks.headers(numbers)))
                    .build());
            reply.onCompleted();
        } finally {
            done.run();
        }
    }

    @Override
    public void getAccessList(GetAccessListRequest request, StreamObserver<PackedAccessList> reply) {
        Bytes32 hash = hash(request.getBlockHash());
        reply.onNext(PackedAccessList.newBuilder()
                .setGzip(run(() -> blocks.accessList(hash)).orElse(ByteString.EMPTY))
                .build());
        reply.onCompleted();
    }

    @Override
    public void getChangeList(GetChangeListRequest request, StreamObserver<BlockPart> reply) {
        Bytes32 hash = hash(request.getBlockHash());
        ByteString list = run(() -> changeLists.find(hash)).orElse(ByteString.EMPTY);
        BlockParts.send(list, reply, largeSends.admit(list));
    }

    @Override
    public void getBlock(GetBlockRequest request, StreamObserver<BlockPart> reply) {
        Bytes32 hash = hash(request.getBlockHash());
        Runnable done = admit(Set.of(request.getBlockNumber()));
        ByteString block;
        Runnable sent;
        try {
            block = run(() -> blocks.block(request.getBlockNumber(), hash)).orElse(ByteString.EMPTY);
            sent = largeSends.admit(block);
        } catch (RuntimeException e) {
            done.run();
            throw e;
        }
        BlockParts.send(block, reply, () -> {
            sent.run();
            done.run();
        });
    }

    private static Bytes32 hash(ByteString bytes) {
        if (bytes.size() != Bytes32.LENGTH) {
            throw FailureReason.REQUEST_INVALID.because("block_hash: must have " + Bytes32.LENGTH + " bytes.");
        }
        return Bytes32.of(bytes.toByteArray());
    }

    /** Lets a call for these blocks begin, and returns what has to run at its end. Fails with BUSY. */
    private Runnable admit(Set<Long> numbers) {
        if (numbers.stream().noneMatch(blocks::isOld)) {
            return () -> {};
        }
        FairShares.Share place = OpenCall.takePlace(
                oldBlockCalls, Refusal.FILE, "This coordinator is sending too many old blocks. Try again later.");
        return place::close;
    }

    private static <T> T run(Search<T> search) {
        try {
            return search.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("The coordinator is stopping.");
        }
    }
}
