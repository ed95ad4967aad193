package org.morphogen.node.round;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.node.disk.StorageFailures;
import org.morphogen.round.RoundPlan;
import org.morphogen.runtime.disk.DurableFile;

/** A publication that is being received. It counts once {@link #finish} has returned. Not thread-safe. */
public final class ArrivingPublication implements AutoCloseable {
    private final Path part;
    private final Path whole;
    private final Bytes32 expected;
    private final FileChannel file;
    private final MessageDigest digest = Sha256.digest();
    private long bytes;

    private ArrivingPublication(Path part, Path whole, Bytes32 expected, FileChannel file) {
        this.part = part;
        this.whole = whole;
        this.expected = expected;
        this.file = file;
    }

    static ArrivingPublication begin(RoundFolder round, Bytes32 sha256) {
        Path part = round.unfinished(sha256);
        try {
            return new ArrivingPublication(
                    part,
                    round.publication(sha256),
                    sha256,
                    FileChannel.open(
                            part,
                            StandardOpenOption.CREATE,
                            StandardOpenOption.TRUNCATE_EXISTING,
                            StandardOpenOption.WRITE));
        } catch (IOException e) {
            throw StorageFailures.failed("write", part, e);
        }
    }

    /** Appends some bytes. */
    public void add(ByteString records) {
        bytes += records.size();
        if (bytes > RoundPlan.MAX_PUBLICATION_BYTES) {
            throw FailureReason.REQUEST_TOO_LARGE.because("The publication is larger than any table.");
        }
        for (ByteBuffer piece : records.asReadOnlyByteBufferList()) {
            digest.update(piece.duplicate());
            try {
                while (piece.hasRemaining()) {
                    file.write(piece);
                }
            } catch (IOException e) {
                throw StorageFailures.failed("write", part, e);
            }
        }
    }

    /** Makes the publication safe on disk, under its name. Fails with REQUEST_INVALID if the bytes are not those expected. */
    public void finish() {
        if (!Bytes32.of(digest.digest()).equals(expected)) {
            throw FailureReason.REQUEST_INVALID.because("The publication does not match its declared SHA-256.");
        }
        try {
            file.force(true);
            file.close();
            DurableFile.move(part, whole);
        } catch (IOException e) {
            throw StorageFailures.failed("write", whole, e);
        }
    }

    @Override
    public void close() {
        try {
            file.close();
            Files.deleteIfExists(part);
        } catch (IOException e) {
            throw StorageFailures.failed("remove", part, e);
        }
    }
}
