package org.morphogen.round;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/** A file in parts that fit into messages. Close it at the end. Not thread-safe. */
public final class FileParts implements Iterator<ByteString>, AutoCloseable {
    private static final int PART_BYTES = 512 << 10;

    private final Path file;
    private final InputStream in;
    private ByteString next;

    /** Opens a file; fails with STORAGE_FAILED if it cannot be read. */
    public FileParts(Path file) {
        this.file = file;
        try {
            this.in = Files.newInputStream(file);
        } catch (IOException e) {
            throw failed(file, e);
        }
        this.next = read();
    }

    private ByteString read() {
        try {
            return ByteString.copyFrom(in.readNBytes(PART_BYTES));
        } catch (IOException e) {
            throw failed(file, e);
        }
    }

    private static MorphogenException failed(Path file, IOException e) {
        return FailureReason.STORAGE_FAILED
                .because("Cannot read " + file + ": " + e.getMessage() + ".")
                .causedBy(e);
    }

    @Override
    public boolean hasNext() {
        return !next.isEmpty();
    }

    @Override
    public ByteString next() {
        if (next.isEmpty()) {
            throw new NoSuchElementException("unexpected end of file");
        }
        ByteString part = next;
        next = read();
        return part;
    }

    @Override
    public void close() {
        try {
            in.close();
        } catch (IOException e) {
            throw failed(file, e);
        }
    }
}
