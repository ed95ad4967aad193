package org.morphogen.coordinator.feed.recording;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPInputStream;
import org.morphogen.coordinator.feed.FeedLimits;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.Json;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/** What a block changed, as a line that {@link RecordedFeed} can replay, packed with gzip. Immutable. */
public final class CompressedBlock {
    /** Maximum bytes in a line, as for an execution client's reply. Guards against decompression bombs. */
    private static final long MAX_LINE_BYTES = FeedLimits.DEFAULT.replyBytes();

    private static final int TRAILER_BYTES = 8;

    private final ArchivedHeader header;
    private final byte[] bytes;

    private CompressedBlock(ArchivedHeader header, byte[] bytes) {
        this.header = header;
        this.bytes = bytes;
    }

    /** Packs a block. */
    public static CompressedBlock of(BlockChanges changes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(new byte[ArchivedHeader.LENGTH]);
        out.writeBytes(deflate(changes, out));
        byte[] bytes = out.toByteArray();
        ArchivedHeader header = new ArchivedHeader(bytes.length, changes.block(), changes.parentHash());
        header.write(bytes);
        return new CompressedBlock(header, bytes);
    }

    /** Writes the packed line, and returns what gzip puts after it: a checksum, and how long the line is. */
    private static byte[] deflate(BlockChanges changes, OutputStream out) {
        CRC32 checksum = new CRC32();
        try (Deflater deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, true);
                DeflaterOutputStream packing = new DeflaterOutputStream(out, deflater);
                JsonGenerator line = Json.FACTORY.createGenerator(new CheckedOutputStream(packing, checksum))) {
            line.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
            BlockChangesWriter.write(line, changes);
            line.writeRaw('\n');
            line.flush();
            packing.finish();
            return ByteBuffer.allocate(TRAILER_BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putInt((int) checksum.getValue())
                    .putInt((int) deflater.getBytesRead())
                    .array();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Takes packed bytes from a file or another process; fails with REQUEST_INVALID if they are not a packed block. */
    public static CompressedBlock parse(byte[] bytes) {
        ArchivedHeader header = ArchivedHeader.read(bytes)
                .filter(read -> read.bytes() == bytes.length)
                .orElseThrow(() -> FailureReason.REQUEST_INVALID.because("The data is not a compressed block."));
        return new CompressedBlock(header, bytes.clone());
    }

    /** Unpacks the block; fails with REQUEST_INVALID if it is damaged. */
    public BlockChanges changes() {
        try (InputStream line = new GZIPInputStream(new ByteArrayInputStream(bytes));
                JsonParser parser = Json.FACTORY.createParser(Json.bounded(line, MAX_LINE_BYTES))) {
            parser.nextToken();
            BlockChanges changes = RecordedLine.read(parser);
            if (changes.block().equals(header.block()) && changes.parentHash().equals(header.parentHash())) {
                return changes;
            }
            throw new InvalidJsonException("it contains a different block");
        } catch (IOException | IllegalArgumentException | MorphogenException e) {
            throw FailureReason.REQUEST_INVALID
                    .because("The record of block " + header.block().number() + " is damaged: " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }

    /** Returns the header. */
    public ArchivedHeader header() {
        return header;
    }

    /** Returns a copy of the packed bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }
}
