package org.morphogen.node.epoch;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.snapshot.ChunkId;

/**
 * The {@link LogIndex} of a finished file of the delta log, stored beside that file:
 *
 * <pre>
 * for each chunk, a section: the ranges of its pieces
 * footer: "morphix1" | range of the log file's first bytes | the log file's size | summary | chunks and their sections
 * range of the footer
 * </pre>
 *
 * <p>An index can be rebuilt from its log file, so it is checksummed but not synced. Only the positions of the sections
 * stay on the heap. Immutable.
 */
final class LogIndexFile {
    static final String SUFFIX = ".index";

    private static final long MAGIC = 0x6d_6f_72_70_68_69_78_31L; // "morphix1"
    /** These include the first record's checksum, which tells a log file from an earlier one of the same name. */
    private static final int IDENTIFYING_BYTES = 16;

    private static final int BEGIN = 0;
    private static final int REWIND = 1;
    private static final int APPEND = 2;

    private final Path path;
    private final long bytes;
    private final Map<ChunkId, FileRange> sections;

    private LogIndexFile(Path path, long bytes, Map<ChunkId, FileRange> sections) {
        this.path = path;
        this.bytes = bytes;
        this.sections = Map.copyOf(sections);
    }

    /** A stored index, and its summary of the log file. */
    record Opened(LogIndexFile file, LogIndex.Summary summary) {}

    static Path beside(Path log) {
        return log.resolveSibling(log.getFileName() + SUFFIX);
    }

    /** Stores the index of a log file. With {@code intern}, all indexes share one id object for each chunk. */
    static LogIndexFile write(Path log, LogIndex index, UnaryOperator<ChunkId> intern) throws IOException {
        ByteString.Output content = ByteString.newOutput();
        Map<ChunkId, FileRange> sections = new TreeMap<>();
        for (Map.Entry<ChunkId, List<FileRange>> chunk : index.pieces().entrySet()) {
            ByteString.Output section = ByteString.newOutput();
            DataOutputStream out = new DataOutputStream(section);
            for (FileRange piece : chunk.getValue()) {
                piece.writeTo(out);
            }
            section.writeTo(content);
            sections.put(intern.apply(chunk.getKey()), FileRange.endingAt(content.size(), section.toByteString()));
        }
        ByteString footer = footer(log, index, sections);
        footer.writeTo(content);
        FileRange.endingAt(content.size(), footer).writeTo(new DataOutputStream(content));
        Files.write(beside(log), content.toByteString().toByteArray());
        return new LogIndexFile(beside(log), content.size(), sections);
    }

    private static ByteString footer(Path log, LogIndex index, Map<ChunkId, FileRange> sections) throws IOException {
        ByteString.Output footer = ByteString.newOutput();
        DataOutputStream out = new DataOutputStream(footer);
        out.writeLong(MAGIC);
        identity(log).writeTo(out);
        out.writeLong(index.end());
        out.writeInt(index.summary().steps().size());
        for (LogStep step : index.summary().steps()) {
            writeStep(step, out);
        }
        out.writeInt(index.summary().lastWithoutPiece().size());
        for (Map.Entry<ChunkId, Long> lacking :
                index.summary().lastWithoutPiece().entrySet()) {
            writeChunk(lacking.getKey(), out);
            out.writeLong(lacking.getValue());
        }
        for (Map.Entry<ChunkId, FileRange> section : sections.entrySet()) {
            writeChunk(section.getKey(), out);
            section.getValue().writeTo(out);
        }
        return footer.toByteString();
    }

    /** Reads the footer of a log file's index; empty if the index is missing, unreadable or that of another file. */
    static Optional<Opened> open(Path log, UnaryOperator<ChunkId> intern) {
        try (FileChannel file = FileChannel.open(beside(log))) {
            byte[] last = new byte[FileRange.BYTES];
            DeltaLogFile.readFully(file, ByteBuffer.wrap(last), Math.max(0, file.size() - last.length));
            DataInputStream in = verified(FileRange.readFrom(stream(last)), file);
            if (in.readLong() != MAGIC
                    || !FileRange.readFrom(in).equals(identity(log))
                    || in.readLong() != Files.size(log)) {
                return Optional.empty();
            }
            LogIndex.Summary summary = readSummary(in);
            Map<ChunkId, FileRange> sections = new HashMap<>();
            while (in.available() > 0) {
                sections.put(intern.apply(readChunk(in)), FileRange.readFrom(in));
            }
            return Optional.of(new Opened(new LogIndexFile(beside(log), file.size(), sections), summary));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    long bytes() {
        return bytes;
    }

    /** Reads where a chunk's pieces are in the log file; empty if the index cannot be read. */
    Optional<List<FileRange>> pieces(ChunkId chunk) {
        FileRange section = sections.get(chunk);
        if (section == null) {
            return Optional.of(List.of());
        }
        try (FileChannel file = FileChannel.open(path)) {
            DataInputStream in = verified(section, file);
            List<FileRange> pieces = new ArrayList<>();
            while (in.available() > 0) {
                pieces.add(FileRange.readFrom(in));
            }
            return Optional.of(pieces);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static FileRange identity(Path log) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            ByteString first = ByteString.copyFrom(in.readNBytes(IDENTIFYING_BYTES));
            return FileRange.endingAt(first.size(), first);
        }
    }

    private static DataInputStream verified(FileRange range, FileChannel file) throws IOException {
        return stream(range.read(file).orElseThrow(() -> new IOException("the index is damaged")));
    }

    private static DataInputStream stream(byte[] content) {
        return new DataInputStream(new ByteArrayInputStream(content));
    }

    private static LogIndex.Summary readSummary(DataInputStream in) throws IOException {
        List<LogStep> steps = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            steps.add(readStep(in));
        }
        Map<ChunkId, Long> lastWithoutPiece = new HashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            lastWithoutPiece.put(readChunk(in), in.readLong());
        }
        return new LogIndex.Summary(steps, lastWithoutPiece);
    }

    private static void writeStep(LogStep step, DataOutputStream out) throws IOException {
        switch (step) {
            case LogStep.Begin begin -> {
                out.writeByte(BEGIN);
                DeltaCodec.write(begin.epoch()).writeDelimitedTo(out);
            }
            case LogStep.Rewind rewind -> {
                out.writeByte(REWIND);
                out.write(rewind.to().bytes());
            }
            case LogStep.Append append -> {
                out.writeByte(APPEND);
                DeltaCodec.write(append.epoch()).writeDelimitedTo(out);
                out.write(append.parentDigest().bytes());
                out.writeLong(append.at());
                out.writeInt(append.entryBytes());
                append.overflow().writeTo(out);
            }
        }
    }

    private static LogStep readStep(DataInputStream in) throws IOException {
        return switch (in.readUnsignedByte()) {
            case BEGIN -> new LogStep.Begin(readEpoch(in));
            case REWIND -> new LogStep.Rewind(readDigest(in));
            case APPEND ->
                new LogStep.Append(readEpoch(in), readDigest(in), in.readLong(), in.readInt(), FileRange.readFrom(in));
            default -> throw new IOException("the index has an unknown kind of record");
        };
    }

    private static Epoch readEpoch(InputStream in) throws IOException {
        return DeltaCodec.read(EpochBinding.parseDelimitedFrom(in));
    }

    private static Bytes32 readDigest(InputStream in) throws IOException {
        return Bytes32.of(in.readNBytes(Bytes32.LENGTH));
    }

    private static void writeChunk(ChunkId chunk, DataOutput out) throws IOException {
        out.writeUTF(chunk.table());
        out.writeInt(chunk.way());
        out.writeInt(chunk.index());
    }

    private static ChunkId readChunk(DataInput in) throws IOException {
        return new ChunkId(in.readUTF(), in.readInt(), in.readInt());
    }
}
