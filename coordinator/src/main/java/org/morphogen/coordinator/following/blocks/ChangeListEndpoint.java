package org.morphogen.coordinator.following.blocks;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import org.morphogen.coordinator.following.archive.BlockParts;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.BlockPart;
import org.morphogen.protocol.v1.ChangeListId;
import org.morphogen.protocol.v1.ChangeListOffer;
import org.morphogen.protocol.v1.ChangeListOfferResponse;
import org.morphogen.protocol.v1.ChangeListServiceGrpc;

/** Shares change lists with the party's other coordinators. Thread-safe. */
public final class ChangeListEndpoint extends ChangeListServiceGrpc.ChangeListServiceImplBase {
    private final ChangeLists lists;

    public ChangeListEndpoint(ChangeLists lists) {
        this.lists = lists;
    }

    @Override
    public void offer(ChangeListOffer request, StreamObserver<ChangeListOfferResponse> reply) {
        try {
            var _ = lists.obtain(id(request.getList()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("The coordinator is stopping.");
        }
        reply.onNext(ChangeListOfferResponse.getDefaultInstance());
        reply.onCompleted();
    }

    @Override
    public void fetch(ChangeListId request, StreamObserver<BlockPart> reply) {
        BlockParts.send(lists.own(id(request)).orElse(ByteString.EMPTY), reply, () -> {});
    }

    private static ListId id(ChangeListId message) {
        return ListId.of(message.getBlockHash(), message.getDigest())
                .orElseThrow(() -> FailureReason.REQUEST_INVALID.because("block_hash and digest: must have 32 bytes."));
    }
}
