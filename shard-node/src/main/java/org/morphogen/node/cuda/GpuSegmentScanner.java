package org.morphogen.node.cuda;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.morphogen.addressing.Lanes;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.SubtreeKey;
import org.morphogen.node.engine.Accumulators;
import org.morphogen.node.engine.SegmentKeyBatch;
import org.morphogen.server.lifecycle.ClosingStack;

/**
 * Scans segments on one GPU, one at a time, with a stream and buffers of its own. Keys go to the GPU and sums come
 * back; selection bits are computed and used on the GPU alone. Keys and sums are wiped after the scan. Takes some 3 MiB
 * and a row for each of up to 2,048 keys, in host memory and on the GPU. Not thread-safe.
 */
final class GpuSegmentScanner implements AutoCloseable {
    private static final ValueLayout.OfLong WORD = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    /** Rounding its rows down to a power of two can nearly halve a stripe. */
    private static final int MAX_STRIPES = (int) (2 * GpuMemory.SEGMENT_BYTES / Lanes.STRIPE_BYTES);
    /** The keys, and behind them the table of each stripe's key numbers. */
    private static final int KEY_BYTES = SegmentKeyBatch.MAX_SUMS * SubtreeKey.bytes(DpfDomain.MAX_DEPTH)
            + MAX_STRIPES * SegmentKeyBatch.MAX_KEYS * Integer.BYTES;

    private static final int LEAST_SUM_BYTES = 256 << 10;

    private final CudaDriver driver;
    private final GpuProperties facts;
    private final long stream;
    private final TransferBuffer keys;
    private final GpuEpochCorrector corrections;
    private TransferBuffer sums;
    private final KernelArguments arguments = new KernelArguments();
    /**
     * The GPU resources to release at the end, except for the buffer of the sums, which is replaced when it is too
     * small.
     */
    private final ClosingStack resources = new ClosingStack(Gpu::logUnreleased);

    /** Allocates the GPU buffers. If one cannot be allocated, releases the others and fails. */
    GpuSegmentScanner(CudaDriver driver, GpuProperties facts) {
        this.driver = driver;
        this.facts = facts;
        try {
            this.stream = resources.add(driver.newStream(), driver::closeStream);
            this.keys = resources.add(new TransferBuffer(driver, KEY_BYTES));
            this.corrections = resources.add(new GpuEpochCorrector(driver, facts, stream));
            this.sums = new TransferBuffer(driver, LEAST_SUM_BYTES);
        } catch (RuntimeException | Error e) {
            resources.close();
            throw e;
        }
    }

    /**
     * XORs the segment's rows that each key of the batch selects into that key's sum in {@code into}. Waits for the
     * GPU.
     */
    void scan(SegmentKeyBatch batch, GpuRows rows, Accumulators into) {
        int rowBytes = rows.rowBytes();
        long sumBytes = (long) batch.count() * rowBytes;
        if (sums.bytes() < sumBytes) {
            growSums(Long.highestOneBit(sumBytes - 1) << 1);
        }
        int height = batch.keys()[0].depth() - batch.geometry().level();
        long keysBytes = (long) batch.count() * SubtreeKey.bytes(height);
        sendKeys(batch, height);
        driver.zero(sums.device(), sumBytes, stream);
        long keyTable = keys.device() + keysBytes;
        corrections.run(batch, height, keys.device(), keyTable, sums.device());
        for (int first = 0; first < batch.keysPerRow(); first += ScanLaunchConfig.MAX_KEYS) {
            launchScan(batch, rows, height, keyTable, first);
        }
        driver.copyToHost(sums.pinned(sumBytes), sums.device(), stream);
        driver.zero(keys.device(), keysBytes, stream);
        driver.zero(sums.device(), sumBytes, stream);
        driver.await(stream);
        add(batch.count() * rowBytes / Long.BYTES, into);
        keys.pinned(keysBytes).fill((byte) 0);
        sums.pinned(sumBytes).fill((byte) 0);
    }

    /**
     * Replaces the buffer for the sums by a larger one. If this fails, {@code sums} is still an open buffer, so that
     * {@link #close} can close it.
     */
    private void growSums(long bytes) {
        TransferBuffer small = sums;
        sums = new TransferBuffer(driver, bytes);
        small.close();
    }

    private void sendKeys(SegmentKeyBatch batch, int height) {
        int keyBytes = SubtreeKey.bytes(height);
        ByteBuffer into = keys.pinned(KEY_BYTES).asByteBuffer();
        for (int key = 0; key < batch.count(); key++) {
            SubtreeKey.write(batch.keys()[key], batch.nodes()[key], batch.node(), into, key * keyBytes);
        }
        into.order(ByteOrder.LITTLE_ENDIAN).position(batch.count() * keyBytes);
        for (int stripe = 0; stripe < batch.stripes(); stripe++) {
            for (int lane = 0; lane < batch.keysPerRow(); lane++) {
                into.putInt(batch.keyOf(stripe, lane));
            }
        }
        driver.copyToDevice(keys.device(), keys.pinned(into.position()), stream);
    }

    private void launchScan(SegmentKeyBatch batch, GpuRows rows, int height, long keyTable, int firstKey) {
        int count = Math.min(ScanLaunchConfig.MAX_KEYS, batch.keysPerRow() - firstKey);
        int stripeHeight = Integer.numberOfTrailingZeros(batch.stripeRows() / DpfDomain.ROWS_PER_LEAF);
        int rowWords = rows.rowBytes() / Integer.BYTES;
        int leaves = (batch.segmentRows() + DpfDomain.ROWS_PER_LEAF - 1) / DpfDomain.ROWS_PER_LEAF;
        ScanLaunchConfig shape = ScanLaunchConfig.of(facts, count, rowWords, stripeHeight, leaves);
        MemorySegment struct = arguments
                .begin()
                .put(rows.address(batch.firstRow()))
                .put(keys.device())
                .put(sums.device())
                .put(keyTable + (long) firstKey * Integer.BYTES)
                .put(count)
                .put(rowWords)
                .put(shape.blockWords())
                .put(height)
                .put(leaves)
                .put(shape.tileHeight())
                .put(shape.stretchTiles())
                .put(batch.keysPerRow())
                .put(stripeHeight)
                .put(shape.stripeBlocks())
                .bytes();
        driver.launch(
                shape.kernel(),
                shape.gridX(),
                shape.gridY(),
                ScanLaunchConfig.THREADS,
                shape.sharedBytes(),
                stream,
                struct);
    }

    private void add(int words, Accumulators into) {
        MemorySegment found = sums.pinned((long) words * Long.BYTES);
        long[] rows = into.words();
        for (int i = 0; i < words; i++) {
            rows[i] ^= found.getAtIndex(WORD, i);
        }
    }

    /**
     * Waits for running GPU work before it frees the memory, since the work may still write there. Does so even if the
     * work fails.
     */
    @Override
    public void close() {
        Gpu.closeQuietly(() -> driver.await(stream));
        Gpu.closeQuietly(sums);
        resources.close();
    }
}
