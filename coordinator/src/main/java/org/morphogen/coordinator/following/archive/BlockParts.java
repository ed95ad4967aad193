package org.morphogen.coordinator.following.archive;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import org.morphogen.protocol.v1.BlockPart;
import org.morphogen.server.grpc.StreamSender;

/** Sends bytes as a stream of parts. */
public final class BlockParts {
    private static final int PART_BYTES = 64 << 10;

    private BlockParts() {}

    /**
     * Starts to send, as fast as the receiver reads, and returns.
     *
     * @param done runs once, however the call ends
     */
    public static void send(ByteString bytes, StreamObserver<BlockPart> reply, Runnable done) {
        List<BlockPart> parts = new ArrayList<>();
        for (int from = 0; from < bytes.size(); from += PART_BYTES) {
            parts.add(BlockPart.newBuilder()
                    .setData(bytes.substring(from, Math.min(bytes.size(), from + PART_BYTES)))
                    .build());
        }
        StreamSender.start(reply, parts.iterator(), done);
    }
}
