package org.morphogen.coordinator.following.archive;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import org.morphogen.coordinator.feed.recording.CompressedBlock;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.BlockArchiveServiceGrpc;
import org.morphogen.protocol.v1.BlockPart;
import org.morphogen.protocol.v1.FetchBlockRequest;
import org.morphogen.protocol.v1.Role;
import org.morphogen.server.fairness.FairShares;
import org.morphogen.server.grpc.Caller;
import org.morphogen.server.grpc.OpenCall;
import org.morphogen.server.grpc.RefusalCounters.Refusal;
import org.morphogen.snapshot.BlockInfo;

/**
 * Gives blocks of the archive to whoever asks. Each call holds one packed block in memory. The party's own coordinators
 * are not limited; all others share a few calls at a time. Thread-safe.
 */
public final class BlockArchiveEndpoint extends BlockArchiveServiceGrpc.BlockArchiveServiceImplBase {
    private static final int MAX_PUBLIC_CALLS = 16;

    private final BlockArchive archive;
    private final FairShares publicCalls = new FairShares(MAX_PUBLIC_CALLS, FairShares.Victim.IDLEST);

    public BlockArchiveEndpoint(BlockArchive archive) {
        this.archive = archive;
    }

    @Override
    public void fetch(FetchBlockRequest request, StreamObserver<BlockPart> reply) {
        BlockInfo parent = parent(request);
        if (Caller.current().isOneOf(Role.COORDINATOR)) {
            send(parent, reply, () -> {});
            return;
        }
        FairShares.Share place = OpenCall.takePlace(
                publicCalls, Refusal.FILE, "This coordinator is sending too many blocks. Try again later.");
        send(parent, reply, place::close);
    }

    private static BlockInfo parent(FetchBlockRequest request) {
        if (request.getParentNumber() < 0 || request.getParentHash().size() != Bytes32.LENGTH) {
            throw FailureReason.REQUEST_INVALID.because("parent_number or parent_hash: does not identify a block.");
        }
        return new BlockInfo(
                request.getParentNumber(), Bytes32.of(request.getParentHash().toByteArray()), Bytes32.ZERO);
    }

    /** @param done runs once, however the call ends */
    private void send(BlockInfo parent, StreamObserver<BlockPart> reply, Runnable done) {
        Optional<CompressedBlock> block;
        try {
            block = archive.packedAfter(parent);
        } catch (RuntimeException e) {
            done.run();
            throw e;
        }
        BlockParts.send(ByteString.copyFrom(block.map(CompressedBlock::bytes).orElse(new byte[0])), reply, done);
    }
}
