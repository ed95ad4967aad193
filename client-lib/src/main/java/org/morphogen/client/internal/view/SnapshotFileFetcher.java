package org.morphogen.client.internal.view;

import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.protocol.v1.FetchRequest;
import org.morphogen.protocol.v1.FilePiece;
import org.morphogen.protocol.v1.SnapshotServiceGrpc;

/** Fetches public files of a party's snapshot. Continues at another coordinator after an interruption. Thread-safe. */
final class SnapshotFileFetcher {
    private static final int FRUITLESS_ROUNDS = 3;

    private final Coordinators coordinators;
    private final Bytes32 snapshot;

    SnapshotFileFetcher(Coordinators coordinators, Bytes32 snapshot) {
        this.coordinators = coordinators;
        this.snapshot = snapshot;
    }

    /**
     * Fetches a whole file of the snapshot. Fails with PARTY_MISBEHAVES unless its SHA-256 is {@code sha256}.
     *
     * @param maxBytes a longer file is refused before it is read
     */
    byte[] fetch(String file, Bytes32 sha256, long maxBytes, Deadline deadline) {
        PartialFile partial = new PartialFile(coordinators, file, maxBytes);
        int failures = 0;
        int fruitless = 0;
        for (int attempt = 0; !partial.isWhole(); attempt++) {
            long before = partial.offset();
            try {
                coordinators.ask(coordinators.inTurn(attempt), channel -> readOn(channel, file, partial, deadline));
            } catch (MorphogenException e) {
                fruitless = partial.offset() > before ? 0 : fruitless + 1;
                boolean enough =
                        fruitless >= FRUITLESS_ROUNDS * coordinators.endpoints().size();
                if (!e.reason().isRetryableAtAnotherCoordinator() || enough || deadline.isExpired()) {
                    throw e;
                }
                coordinators.pause(++failures, deadline);
            }
        }
        byte[] bytes = partial.bytes();
        if (!Sha256.of(bytes).equals(sha256)) {
            throw coordinators.misbehaves("its " + file + " does not match its SHA-256");
        }
        return bytes;
    }

    private PartialFile readOn(ManagedChannel channel, String file, PartialFile partial, Deadline deadline) {
        FetchRequest request = FetchRequest.newBuilder()
                .setSnapshotDigest(DeltaCodec.bytes(snapshot))
                .setFile(file)
                .setOffset(partial.offset())
                .build();
        Iterator<FilePiece> pieces = SnapshotServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Math.max(1, deadline.timeRemaining(TimeUnit.MILLISECONDS)), TimeUnit.MILLISECONDS)
                .fetch(request);
        // Stop at the file's last byte instead of waiting for the end of the stream: a coordinator that leaves the
        // stream open would use up the time for the other files.
        while (!partial.isWhole() && pieces.hasNext()) {
            partial.accept(pieces.next());
        }
        if (!partial.isWhole()) {
            throw FailureReason.UNAVAILABLE.because("Party " + coordinators.party() + ": " + file
                    + " ended early, after " + partial.offset() + " bytes.");
        }
        return partial;
    }
}
