package org.morphogen.node.epoch;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.morphogen.epoch.Delta;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.DeltaLogRecord;

/**
 * One file of the delta log: eight bytes that identify the format, then records, each
 *
 * <pre>
 * u32 length of the body | u32 CRC-32C of length and body | body        integers big endian
 * </pre>
 *
 * <p>Not thread-safe.
 */
final class DeltaLogFile implements AutoCloseable {
    /** Maximum size of a record's body: a delta of the largest size, its header and the message format's own bytes. */
    static final int MAX_BODY_BYTES = Delta.MAX_BYTES + (8 << 20);

    static final long MAGIC = 0x6d_6f_72_70_68_6c_67_32L; // "morphlg2"
    private static final int MAGIC_BYTES = Long.BYTES;
    private static final int FRAME_BYTES = 2 * Integer.BYTES;

    /** Java passes what is read or written at once through a buffer outside the heap, and such memory is scarce. */
    private static final int MAX_CALL_BYTES = 4 << 20;

    /** The Protobuf wire type of fields with a length. */
    private static final int LENGTH_DELIMITED = 2;

    private static final int MAX_LENGTH_BYTES = 5;

    private final Path path;
    private final FileChannel channel;
    private long size;

    private DeltaLogFile(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    /** The body of a record, and the position of the next record in the file. */
    record Found(ByteString body, long next) {
        /** Decodes the body; fails with STORAGE_FAILED. */
        DeltaLogRecord parse() {
            try {
                return DeltaLogRecord.parseFrom(body);
            } catch (InvalidProtocolBufferException e) {
                throw FailureReason.STORAGE_FAILED
                        .because("A record in the delta log cannot be read by this version.")
                        .causedBy(e);
            }
        }
    }

    /**
     * Reads the record at {@code at}; empty if there is no complete one. The file may be open elsewhere. Opens a
     * channel of its own, since an interrupt of the reading thread closes the channel.
     */
    static Optional<Found> read(Path path, long at) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            DeltaLogFile file = new DeltaLogFile(path, channel);
            file.size = channel.size();
            return file.read(at);
        }
    }

    /** Opens a file of the delta log, or creates it if it does not exist. */
    static DeltaLogFile open(Path path) throws IOException {
        FileChannel channel =
                FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            DeltaLogFile file = new DeltaLogFile(path, channel);
            file.checkMagic();
            file.size = channel.size();
            return file;
        } catch (IOException | RuntimeException | Error e) {
            channel.close();
            throw e;
        }
    }

    private void checkMagic() throws IOException {
        if (channel.size() < MAGIC_BYTES) {
            // Starts the file again: a crash interrupted its creation, so it has no records.
            channel.truncate(0);
            writeFully(ByteBuffer.allocate(MAGIC_BYTES).putLong(MAGIC).flip(), 0);
            channel.force(true);
            return;
        }
        ByteBuffer magic = ByteBuffer.allocate(MAGIC_BYTES);
        readFully(channel, magic, 0);
        if (magic.getLong(0) != MAGIC) {
            throw new NoDeltaLog(path);
        }
    }

    /** The file does not belong to a delta log, or its first bytes are damaged. */
    static final class NoDeltaLog extends IOException {
        private static final long serialVersionUID = 1;

        private NoDeltaLog(Path path) {
            super(path + " is not a delta log");
        }
    }

    Path path() {
        return path;
    }

    long size() {
        return size;
    }

    /** Returns the position of a file's first record. */
    static long firstRecord() {
        return MAGIC_BYTES;
    }

    /**
     * Appends a record to the file and returns its position. The record survives a crash once {@link #sync} has
     * returned.
     */
    long append(byte[] body) throws IOException {
        long at = size;
        ByteBuffer record = ByteBuffer.allocate(FRAME_BYTES + body.length)
                .putInt(body.length)
                .putInt(checksum(body))
                .put(body)
                .flip();
        writeFully(record, at);
        size = at + FRAME_BYTES + body.length;
        return at;
    }

    void sync() throws IOException {
        channel.force(false);
    }

    /** Removes everything from position {@code at} on from the file. */
    void cut(long at) throws IOException {
        channel.truncate(at);
        channel.force(true);
        size = at;
    }

    /** Reads the record at position {@code at}; empty if there is no complete record. */
    Optional<Found> read(long at) throws IOException {
        if (size - at < FRAME_BYTES) {
            return Optional.empty();
        }
        ByteBuffer frame = ByteBuffer.allocate(FRAME_BYTES);
        readFully(channel, frame, at);
        int length = frame.getInt(0);
        if (length < 0 || length > MAX_BODY_BYTES || size - at - FRAME_BYTES < length) {
            return Optional.empty();
        }
        ByteBuffer body = ByteBuffer.allocate(length);
        readFully(channel, body, at + FRAME_BYTES);
        return checksum(body.array()) == frame.getInt(Integer.BYTES)
                ? Optional.of(new Found(UnsafeByteOperations.unsafeWrap(body.array()), at + FRAME_BYTES + length))
                : Optional.empty();
    }

    /**
     * Whether a complete record begins anywhere after position {@code at}. If so, the bytes at {@code at} are damaged;
     * otherwise they are the incomplete end that a crash leaves. Almost any bytes could be the length of a record, so
     * checksums are computed only where the bytes behind look like a record's body.
     */
    boolean hasRecordAfter(long at) throws IOException {
        ByteBuffer rest = ByteBuffer.allocate(Math.toIntExact(size - at));
        readFully(channel, rest, at);
        for (int start = 1; start + FRAME_BYTES < rest.capacity(); start++) {
            int length = rest.getInt(start);
            if (length > 0
                    && length <= rest.capacity() - start - FRAME_BYTES
                    && isOneField(rest, start + FRAME_BYTES, length)) {
                byte[] body = new byte[length];
                rest.get(start + FRAME_BYTES, body);
                if (checksum(body) == rest.getInt(start + Integer.BYTES)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether the bytes at {@code at} look like the body of a record: a Protobuf message of {@code length} bytes with a
     * single field, which states its length.
     */
    private static boolean isOneField(ByteBuffer bytes, int at, int length) {
        int tag = bytes.get(at);
        if (tag <= 0 || (tag & 7) != LENGTH_DELIMITED) {
            return false;
        }
        long stated = 0;
        for (int i = 1; i < length && i <= MAX_LENGTH_BYTES; i++) {
            int next = bytes.get(at + i);
            stated |= (long) (next & 0x7f) << (7 * (i - 1));
            if (next >= 0) {
                return stated == length - i - 1;
            }
        }
        return false;
    }

    private static int checksum(byte[] body) {
        CRC32C checksum = new CRC32C();
        checksum.update(ByteBuffer.allocate(Integer.BYTES).putInt(body.length).flip());
        checksum.update(body);
        return (int) checksum.getValue();
    }

    private void writeFully(ByteBuffer bytes, long at) throws IOException {
        long to = at;
        while (bytes.hasRemaining()) {
            int count = channel.write(nextPart(bytes), to);
            bytes.position(bytes.position() + count);
            to += count;
        }
    }

    /** Fills a buffer from position {@code at} of a file. */
    static void readFully(FileChannel channel, ByteBuffer into, long at) throws IOException {
        long from = at;
        while (into.hasRemaining()) {
            int count = channel.read(nextPart(into), from);
            if (count < 0) {
                throw new IOException("it was truncated while being read");
            }
            into.position(into.position() + count);
            from += count;
        }
    }

    private static ByteBuffer nextPart(ByteBuffer bytes) {
        return bytes.slice(bytes.position(), Math.min(bytes.remaining(), MAX_CALL_BYTES));
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
