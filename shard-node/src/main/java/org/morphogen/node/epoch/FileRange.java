package org.morphogen.node.epoch;

import com.google.protobuf.ByteString;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Optional;
import java.util.zip.CRC32C;

/** A range of a file's bytes with its CRC-32C, so that it can be read and verified without the rest of the file. */
record FileRange(long at, int length, int checksum) {
    /** Size of what {@link #writeTo} writes. */
    static final int BYTES = Long.BYTES + 2 * Integer.BYTES;

    /** Describes {@code content}, which ends just before position {@code end} of its file. */
    static FileRange endingAt(long end, ByteString content) {
        CRC32C checksum = new CRC32C();
        content.asReadOnlyByteBufferList().forEach(checksum::update);
        return new FileRange(end - content.size(), content.size(), (int) checksum.getValue());
    }

    static FileRange readFrom(DataInput in) throws IOException {
        return new FileRange(in.readLong(), in.readInt(), in.readInt());
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeLong(at);
        out.writeInt(length);
        out.writeInt(checksum);
    }

    /** Reads the range; empty if the file lacks it, or has other bytes there. */
    Optional<byte[]> read(FileChannel file) throws IOException {
        if (at < 0 || length < 0 || at > file.size() - length) {
            return Optional.empty();
        }
        byte[] content = new byte[length];
        DeltaLogFile.readFully(file, ByteBuffer.wrap(content), at);
        CRC32C found = new CRC32C();
        found.update(content);
        return (int) found.getValue() == checksum ? Optional.of(content) : Optional.empty();
    }
}
