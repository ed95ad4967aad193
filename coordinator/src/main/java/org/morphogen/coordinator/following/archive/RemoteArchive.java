package org.morphogen.coordinator.following.archive;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.morphogen.coordinator.feed.BlockSource;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.recording.CompressedBlock;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.BlockArchiveServiceGrpc;
import org.morphogen.protocol.v1.BlockPart;
import org.morphogen.protocol.v1.FetchBlockRequest;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.transport.Limits;

/** The archive of another coordinator, of this party or of the other one. Is not asked for a while after a failure. */
final class RemoteArchive implements BlockSource, AutoCloseable {
    private static final Duration REST = Duration.ofSeconds(10);
    /** Most bytes of a packed block: far more than a block's gas can change. */
    private static final int MAX_BYTES = 64 << 20;

    private final String name;
    private final ManagedChannel channel;
    private volatile long failedNanos = System.nanoTime() - REST.toNanos();

    /** @param channel closed with this archive */
    RemoteArchive(String name, ManagedChannel channel) {
        this.name = name;
        this.channel = channel;
    }

    @Override
    public Optional<BlockChanges> after(BlockInfo parent) {
        if (System.nanoTime() - failedNanos < REST.toNanos()) {
            return Optional.empty();
        }
        byte[] packed;
        try {
            packed = fetch(parent);
        } catch (RuntimeException e) {
            failedNanos = System.nanoTime();
            throw FailureCodec.fromStatus("Coordinator " + name, e);
        }
        return packed.length == 0
                ? Optional.empty()
                : Optional.of(CompressedBlock.parse(packed).changes());
    }

    private byte[] fetch(BlockInfo parent) {
        // This archive rests after a failure anyway, and gRPC's own pause grows to two minutes.
        channel.resetConnectBackoff();
        Iterator<BlockPart> parts = BlockArchiveServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Limits.UNARY_DEADLINE.toMillis(), TimeUnit.MILLISECONDS)
                .fetch(FetchBlockRequest.newBuilder()
                        .setParentNumber(parent.number())
                        .setParentHash(ByteString.copyFrom(parent.hash().bytes()))
                        .build());
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        while (parts.hasNext()) {
            packed.writeBytes(parts.next().getData().toByteArray());
            if (packed.size() > MAX_BYTES) {
                throw FailureReason.PARTY_MISBEHAVES.because(name + " sent a block that is too long.");
            }
        }
        return packed.toByteArray();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
