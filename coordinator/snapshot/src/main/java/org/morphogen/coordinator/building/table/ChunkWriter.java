package org.morphogen.coordinator.building.table;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import org.morphogen.hash.Bytes32;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowSchema;
import org.morphogen.row.RowTag;
import org.morphogen.row.Seal;
import org.morphogen.runtime.disk.NewFile;
import org.morphogen.snapshot.ChunkDigest;
import org.morphogen.snapshot.ChunkId;

/**
 * Writes the sealed rows of one chunk after the other. Used by one thread; needs memory for one bucket. A memory mapping
 * would be no faster, and would turn a full disk into a bus error.
 */
final class ChunkWriter {
    private static final int BUFFER_BYTES = 1 << 20;

    private final RowSchema schema;
    private final Buckets buckets;
    private final List<Long> bucketBytes;
    private final BucketReader records;
    private final Seal seal;
    private final byte[] rows;

    /**
     * Creates a writer.
     *
     * @param file what {@link RecordSpreader} has written
     * @param bucketBytes the number of bytes that each bucket has there
     */
    ChunkWriter(RowSchema schema, Buckets buckets, FileChannel file, List<Long> bucketBytes) {
        this.schema = schema;
        this.buckets = buckets;
        this.bucketBytes = bucketBytes;
        this.records = new BucketReader(file);
        this.seal = schema.seal();
        this.rows = new byte[BUFFER_BYTES / schema.rowBytes() * schema.rowBytes()];
    }

    /**
     * Writes a chunk into the snapshot's folder, and returns its digest.
     *
     * @param written receives the number of rows of each piece that is written
     */
    Bytes32 write(Path folder, ChunkId chunk, LongConsumer written) throws IOException {
        Path file = folder.resolve(chunk.fileName());
        Files.createDirectories(file.resolveSibling("."));
        long first = buckets.geometry().firstRow(chunk.index());
        long end = first + buckets.geometry().rows(chunk.index());
        ChunkDigest digest = new ChunkDigest(schema.rowBytes());
        try (NewFile out = new NewFile(file)) {
            for (long row = first; row < end; row += buckets.rows()) {
                int bucket = buckets.of(chunk.way(), row);
                int count = (int) Math.min(buckets.rows(), end - row);
                records.read(buckets.regionAt(bucket), bucketBytes.get(bucket).intValue(), count);
                write(chunk.way(), row, count, digest, out, written);
            }
            out.finish();
            return digest.finish();
        }
    }

    private void write(int way, long first, int count, ChunkDigest digest, NewFile out, LongConsumer written)
            throws IOException {
        int step = rows.length / schema.rowBytes();
        for (int from = 0; from < count; from += step) {
            int end = Math.min(count, from + step);
            Arrays.fill(rows, (byte) 0);
            for (int row = from; row < end; row++) {
                int offset = (row - from) * schema.rowBytes();
                encode(row, offset);
                seal.write(way, first + row, rows, offset, schema.rowBytes());
            }
            ByteBuffer sealed = ByteBuffer.wrap(rows, 0, (end - from) * schema.rowBytes());
            digest.update(sealed);
            out.append(sealed);
            written.accept(end - from);
        }
    }

    private void encode(int row, int offset) {
        if (schema instanceof BinsN bins) {
            bins.encode(records.items(row), rows, offset);
        } else if (!records.isEmpty(row)) {
            RowTag.write(records.tagOfRow(row), rows, offset);
            records.copyContent(row, rows, offset + RowTag.BYTES);
        }
    }
}
