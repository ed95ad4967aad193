package org.morphogen.coordinator.round;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;

/** A publication on its way from a client, or from one node to another. The file is removed at the end. Not thread-safe. */
final class PublicationFile implements AutoCloseable {
    private final Path file;
    private final OutputStream out;
    private final MessageDigest digest = Sha256.digest();
    private final long most;
    private final Runnable onClose;
    private long bytes;
    private boolean closed;

    /**
     * Creates an empty file.
     *
     * @param most how many bytes it may get
     * @param onClose runs once, at the end
     */
    PublicationFile(Path folder, long most, Runnable onClose) {
        this.most = most;
        this.onClose = onClose;
        try {
            Files.createDirectories(folder);
            this.file = Files.createTempFile(folder, "publication", ".part");
            this.out = Files.newOutputStream(file);
        } catch (IOException e) {
            throw failed(folder, e);
        }
    }

    void add(ByteString records) {
        bytes += records.size();
        if (bytes > most) {
            throw FailureReason.REQUEST_TOO_LARGE.because(
                    "The publication has more than " + most + " bytes, which is all the room available.");
        }
        digest.update(records.asReadOnlyByteBuffer());
        try {
            records.writeTo(out);
        } catch (IOException e) {
            throw failed(file, e);
        }
    }

    /** Ends writing. Fails with REQUEST_INVALID if the file has another SHA-256. */
    void finish(Bytes32 sha256) {
        try {
            out.close();
        } catch (IOException e) {
            throw failed(file, e);
        }
        if (!Bytes32.of(digest.digest()).equals(sha256)) {
            throw FailureReason.REQUEST_INVALID.because("The records do not match the stated SHA-256.");
        }
    }

    Path path() {
        return file;
    }

    long bytes() {
        return bytes;
    }

    static MorphogenException failed(Path at, IOException e) {
        return FailureReason.STORAGE_FAILED
                .because("Cannot write " + at + ": " + e.getMessage() + ".")
                .causedBy(e);
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        onClose.run();
        try {
            out.close();
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw failed(file, e);
        }
    }
}
