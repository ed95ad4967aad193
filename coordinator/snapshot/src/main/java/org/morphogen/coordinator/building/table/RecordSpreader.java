package org.morphogen.coordinator.building.table;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.coordinator.building.records.RecordFile;
import org.morphogen.coordinator.building.records.Records;
import org.morphogen.coordinator.building.workers.BuildWorkers;
import org.morphogen.runtime.disk.NewFile;

/**
 * Brings each record of a table to the bucket that has its row. So rows can be written bucket by bucket, and the disk
 * reads and writes large pieces only.
 *
 * <p>In a bucket, a record is: row within the bucket (4 bytes), tag (8), length of the content (2), content. All numbers are
 * big endian. The order of the records depends on the threads.
 */
final class RecordSpreader {
    static final int HEAD_BYTES = Integer.BYTES + Long.BYTES + Short.BYTES;

    private static final int MAX_BUFFERS_BYTES = 128 << 20;
    private static final int MAX_BUFFER_BYTES = 256 << 10;
    private static final int MIN_BUFFER_BYTES = 8 << 10;

    private final NewFile file;
    private final Buckets buckets;
    private final Region[] regions;

    private RecordSpreader(NewFile file, Buckets buckets) {
        this.file = file;
        this.buckets = buckets;
        int bytes = Math.clamp(MAX_BUFFERS_BYTES / buckets.count(), MIN_BUFFER_BYTES, MAX_BUFFER_BYTES);
        this.regions = new Region[buckets.count()];
        Arrays.setAll(regions, bucket -> new Region(buckets.regionAt(bucket), bytes));
    }

    /**
     * Writes all records to a new file, and returns the number of bytes that each bucket has there.
     *
     * @param done receives the number of records written so far
     */
    static List<Long> spread(
            RecordFile records,
            RecordPlacement placement,
            Buckets buckets,
            Path into,
            BuildWorkers workers,
            LongConsumer done)
            throws IOException {
        try (NewFile file = new NewFile(into)) {
            RecordSpreader spreader = new RecordSpreader(file, buckets);
            AtomicLong spread = new AtomicLong();
            // Each block takes megabytes, so its memory is used again for a later one.
            Queue<Records> unused = new ConcurrentLinkedQueue<>();
            workers.forEach(records.blocks(), block -> {
                Records read = Objects.requireNonNullElseGet(unused.poll(), Records::new);
                records.read(block, read);
                spreader.spread(read, records.firstRecord(block), placement);
                done.accept(spread.addAndGet(read.count()));
                unused.add(read);
            });
            for (Region region : spreader.regions) {
                region.flush();
            }
            file.finish();
            return Arrays.stream(spreader.regions).map(region -> region.written).toList();
        }
    }

    private void spread(Records records, long first, RecordPlacement placement) {
        TableAddressing addressing = placement.addressing();
        for (int i = 0; i < records.count(); i++) {
            byte[] key = records.key(i);
            int way = placement.way(first + i);
            long row = addressing.row(way, key);
            regions[buckets.of(way, row)].add((int) (row % buckets.rows()), addressing.tag(key), records, i);
        }
    }

    /** The records of one bucket; the newest of them wait in memory. */
    private final class Region {
        private final long start;
        private final ByteBuffer newest;
        private long written;

        Region(long start, int bufferBytes) {
            this.start = start;
            this.newest = ByteBuffer.allocate(bufferBytes);
        }

        synchronized void add(int row, long tag, Records records, int record) {
            int bytes = records.contentBytes(record);
            if (newest.remaining() < HEAD_BYTES + bytes) {
                flush();
            }
            newest.putInt(row).putLong(tag).putShort((short) bytes);
            newest.put(records.contents(), records.contentAt(record), bytes);
        }

        synchronized void flush() {
            newest.flip();
            try {
                int bytes = newest.remaining();
                file.write(newest, start + written);
                written += bytes;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            newest.clear();
        }
    }
}
