package org.morphogen.node.cuda;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import org.morphogen.epoch.DeltaPiece;
import org.morphogen.node.engine.EpochCorrection;
import org.morphogen.node.engine.SegmentKeyBatch;

/**
 * Corrects the sums of queries that ask for another epoch than the one at which the segment's rows are, by XORing in
 * the delta entries between the two. The entries for all queries of a batch go to the GPU together, in as many uploads
 * as the buffer of 1 MiB requires. Not thread-safe.
 */
final class GpuEpochCorrector implements AutoCloseable {
    private static final ValueLayout.OfInt WORD = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final int BYTES = 1 << 20;
    private static final int STRETCH_BYTES = 4 * Integer.BYTES;
    /**
     * Maximum number of stretches in one upload to the GPU. A stretch is the run of delta entries that corrects one
     * query in one stripe.
     */
    private static final int MAX_STRETCHES = 1024;

    private static final int STRETCHES_BYTES = MAX_STRETCHES * STRETCH_BYTES;
    /**
     * Maximum number of selection masks that a block of GPU threads keeps: one for each pair of a delta entry and a
     * key.
     */
    private static final int MAX_MASKS = 4096;

    private final CudaDriver driver;
    private final GpuProperties facts;
    private final long stream;
    private final TransferBuffer buffer;
    private final KernelArguments arguments = new KernelArguments();
    private final WholeDifference difference = new WholeDifference();

    GpuEpochCorrector(CudaDriver driver, GpuProperties facts, long stream) {
        this.driver = driver;
        this.facts = facts;
        this.stream = stream;
        this.buffer = new TransferBuffer(driver, BYTES);
    }

    /**
     * Starts to XOR the delta entries that correct the batch's queries into their sums, on the GPU.
     *
     * @param keys GPU address of the batch's keys
     * @param keyTable GPU address of the numbers of each stripe's keys
     * @param sums GPU address of the sums, one row for each key
     */
    void run(SegmentKeyBatch batch, int height, long keys, long keyTable, long sums) {
        Upload upload = new Upload(batch, height, keys, keyTable, sums);
        for (EpochCorrection correction : batch.corrections()) {
            for (int stripe = 0; stripe < batch.stripes(); stripe++) {
                int end = Math.min((stripe + 1) * batch.stripeRows(), batch.segmentRows());
                upload.begin(stripe * batch.keysPerRow() + correction.firstKey(), correction.keys());
                correction.differences().upTo(batch.firstRow() + end, upload::add);
                upload.end();
            }
        }
        upload.send();
    }

    /**
     * The delta entries that go to the GPU at once. The buffer has stretches, then row numbers, then differences.
     */
    private final class Upload {
        private final int rowBytes;
        private final int firstRow;
        private final int height;
        private final long keys;
        private final long keyTable;
        private final long sums;
        private final int room;
        private final long diffsAt;
        private int count;
        private int stretches;
        private int maxEntries;
        private int maxKeys = 1;
        private int firstKey;
        private int keyCount;
        private int firstEntry;

        Upload(SegmentKeyBatch batch, int height, long keys, long keyTable, long sums) {
            this.rowBytes = batch.rows().rowBytes();
            this.firstRow = batch.firstRow();
            this.height = height;
            this.keys = keys;
            this.keyTable = keyTable;
            this.sums = sums;
            this.room = (BYTES - STRETCHES_BYTES - STRETCH_BYTES) / (rowBytes + Integer.BYTES);
            this.diffsAt = (STRETCHES_BYTES + (long) room * Integer.BYTES + STRETCH_BYTES - 1) & -STRETCH_BYTES;
        }

        /** Starts the run of delta entries that corrects the keys in some consecutive places of the key table. */
        void begin(int firstPlace, int places) {
            firstKey = firstPlace;
            keyCount = places;
            firstEntry = count;
        }

        void add(DeltaPiece piece, int entry) {
            if (isFull()) {
                end();
                send();
            }
            MemorySegment pinned = buffer.pinned();
            pinned.set(WORD, STRETCHES_BYTES + (long) count * Integer.BYTES, piece.row(entry) - firstRow);
            difference.write(piece, entry, pinned, diffsAt + (long) count * rowBytes);
            count++;
        }

        private boolean isFull() {
            return count == room || stretches == MAX_STRETCHES;
        }

        /** Ends the run of delta entries that corrects the current query. */
        void end() {
            if (count > firstEntry) {
                long at = (long) stretches * STRETCH_BYTES;
                MemorySegment pinned = buffer.pinned();
                pinned.set(WORD, at, firstEntry);
                pinned.set(WORD, at + 4, count - firstEntry);
                pinned.set(WORD, at + 8, firstKey);
                pinned.set(WORD, at + 12, keyCount);
                stretches++;
                maxEntries = Math.max(maxEntries, count - firstEntry);
                maxKeys = Math.max(maxKeys, keyCount);
                firstEntry = count;
            }
        }

        /**
         * Copies the buffered delta entries to the GPU and starts to XOR them into the sums. If the buffer was full,
         * waits until it can be used again.
         */
        void send() {
            if (stretches == 0) {
                return;
            }
            driver.copyToDevice(buffer.device(), buffer.pinned(diffsAt + (long) count * rowBytes), stream);
            int spread = (maxEntries + facts.multiprocessors() - 1) / facts.multiprocessors();
            int blockEntries = Math.clamp(spread, 1, MAX_MASKS / maxKeys);
            int sharedBytes = ScanLaunchConfig.TABLE_BYTES + blockEntries * maxKeys * Integer.BYTES;
            MemorySegment struct = arguments
                    .begin()
                    .put(keys)
                    .put(buffer.device() + STRETCHES_BYTES)
                    .put(buffer.device() + diffsAt)
                    .put(sums)
                    .put(buffer.device())
                    .put(keyTable)
                    .put(rowBytes / Integer.BYTES)
                    .put(height)
                    .put(blockEntries)
                    .bytes();
            int blocks = Math.min((maxEntries + blockEntries - 1) / blockEntries, facts.multiprocessors());
            driver.launch("correct", blocks, stretches, ScanLaunchConfig.THREADS, sharedBytes, stream, struct);
            if (isFull()) {
                driver.await(stream);
            }
            count = 0;
            stretches = 0;
            maxEntries = 0;
            maxKeys = 1;
            firstEntry = 0;
        }
    }

    @Override
    public void close() {
        buffer.close();
    }
}
