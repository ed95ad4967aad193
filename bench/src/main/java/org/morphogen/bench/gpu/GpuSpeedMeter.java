package org.morphogen.bench.gpu;

import java.lang.foreign.MemorySegment;
import java.util.Random;
import java.util.stream.IntStream;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.SubtreeKey;
import org.morphogen.node.cuda.CudaDriver;
import org.morphogen.node.cuda.CudaEngine;
import org.morphogen.node.cuda.GpuProperties;
import org.morphogen.node.cuda.KernelArguments;
import org.morphogen.node.cuda.ScanLaunchConfig;

/**
 * Measures how fast a GPU copies, reads and encrypts, and how long parts of a scan take, for benchmarks. The GPU itself
 * measures the times. Not thread-safe.
 */
final class GpuSpeedMeter implements AutoCloseable {
    private static final int READ_BLOCKS = 8;
    private static final int RATE_BLOCKS = 3;
    private static final long SEED = 1;

    private final GpuProperties facts;
    private final CudaDriver driver;
    private final long stream;
    private final long begin;
    private final long end;
    private final KernelArguments arguments = new KernelArguments();

    private GpuSpeedMeter(GpuProperties facts) {
        this.facts = facts;
        this.driver = CudaDriver.open(facts.index(), CudaEngine.kernels(facts));
        this.stream = driver.newStream();
        this.begin = driver.newEvent();
        this.end = driver.newEvent();
    }

    /** Opens a GPU for measuring its speed. Fails with CudaFailure. */
    static GpuSpeedMeter open(GpuProperties facts) {
        return new GpuSpeedMeter(facts);
    }

    /** The two ways to compute AES on a GPU whose speeds are compared. */
    enum Aes {
        /** AES with lookup tables in shared memory, as scans use it. */
        TABLES("rate_of_tables", ScanLaunchConfig.TABLE_BYTES),
        /** AES with logic on single bits, without tables. */
        BITS("rate_of_bits", 0);

        private final String kernel;
        private final int sharedBytes;

        Aes(String kernel, int sharedBytes) {
            this.kernel = kernel;
            this.sharedBytes = sharedBytes;
        }
    }

    /** Returns how many milliseconds the GPU takes to copy that many bytes within its memory. */
    double copyMillis(long bytes) {
        return withMemory(
                2 * bytes, address -> timed(() -> driver.copyOnDevice(address, address + bytes, bytes, stream)));
    }

    /** Returns how many milliseconds the GPU takes to read that many bytes of its memory. */
    double readMillis(long bytes) {
        int blocks = facts.multiprocessors() * READ_BLOCKS;
        long foundBytes = (long) blocks * ScanLaunchConfig.THREADS * Integer.BYTES;
        return withMemory(
                bytes + foundBytes,
                address -> timed(() -> driver.launch(
                        "read_all",
                        blocks,
                        1,
                        ScanLaunchConfig.THREADS,
                        0,
                        stream,
                        arguments
                                .begin()
                                .put(address)
                                .put(address + bytes)
                                .put(bytes / 16)
                                .bytes())));
    }

    /** Returns how many milliseconds it takes to copy that many bytes from pinned host memory to the GPU. */
    double sendMillis(long bytes) {
        MemorySegment pinned = driver.allocatePinned(bytes);
        try {
            return withMemory(bytes, address -> timed(() -> driver.copyToDevice(address, pinned, stream)));
        } finally {
            driver.freePinned(pinned);
        }
    }

    /**
     * Returns how many AES blocks the GPU encrypts in a millisecond when each thread encrypts {@code blocksOfThread} of
     * them one after the other.
     */
    double aesPerMilli(Aes way, int blocksOfThread) {
        int blocks = facts.multiprocessors() * RATE_BLOCKS;
        long threads = (long) blocks * ScanLaunchConfig.THREADS;
        double millis = withMemory(
                threads * DpfDomain.LEAF_BYTES,
                address -> timed(() -> driver.launch(
                        way.kernel,
                        blocks,
                        1,
                        ScanLaunchConfig.THREADS,
                        way.sharedBytes,
                        stream,
                        arguments.begin().put(address).put(blocksOfThread / 2).bytes())));
        return threads * (blocksOfThread / 2 * 2L) / millis;
    }

    /**
     * Returns how many milliseconds the GPU takes to scan rows once. The content of the rows does not matter.
     *
     * @param keys number of keys to scan with, 1 to 64
     * @param bytes size of the rows, which is rounded down to whole pairs of leaves
     * @param reading false to expand the keys without reading the rows
     */
    double passMillis(int keys, int rowBytes, long bytes, boolean reading) {
        int leaves = (int) (bytes / rowBytes / DpfDomain.ROWS_PER_LEAF) & -2;
        int height = Integer.SIZE - Integer.numberOfLeadingZeros(leaves - 1);
        int rowWords = rowBytes / Integer.BYTES;
        ScanLaunchConfig shape = ScanLaunchConfig.of(facts, keys, rowWords, height, leaves);
        long keyBytes = (long) keys * SubtreeKey.bytes(height);
        long sumBytes = (long) keys * rowBytes;
        return withMemory(bytes + keyBytes + sumBytes + (long) keys * Integer.BYTES, address -> {
            long keyTable = address + bytes + keyBytes + sumBytes;
            send(keyTable, IntStream.range(0, keys).toArray());
            // The time to expand a key does not depend on its content.
            send(
                    address + bytes,
                    new Random(SEED).ints(keyBytes / Integer.BYTES).toArray());
            return timed(() -> driver.launch(
                    shape.kernel(),
                    shape.gridX(),
                    shape.gridY(),
                    ScanLaunchConfig.THREADS,
                    shape.sharedBytes(),
                    stream,
                    arguments
                            .begin()
                            .put(address)
                            .put(address + bytes)
                            .put(address + bytes + keyBytes)
                            .put(keyTable)
                            .put(keys)
                            .put(rowWords)
                            .put(reading ? shape.blockWords() : 0)
                            .put(height)
                            .put(leaves)
                            .put(shape.tileHeight())
                            .put(shape.stretchTiles())
                            .put(keys)
                            .put(height)
                            .put(shape.stripeBlocks())
                            .bytes()));
        });
    }

    private void send(long address, int[] words) {
        MemorySegment pinned = driver.allocatePinned((long) words.length * Integer.BYTES);
        try {
            pinned.copyFrom(MemorySegment.ofArray(words));
            driver.copyToDevice(address, pinned, stream);
            driver.await(stream);
        } finally {
            driver.freePinned(pinned);
        }
    }

    private interface Work {
        double with(long address);
    }

    private double withMemory(long bytes, Work work) {
        long address = driver.allocate(bytes);
        try {
            // The content does not matter, but compute-sanitizer reports every read of memory that was never written.
            driver.zero(address, bytes, stream);
            return work.with(address);
        } finally {
            driver.free(address);
        }
    }

    private double timed(Runnable work) {
        // Runs the work twice and measures only the second run, since the first one also loads the code and touches the
        // memory for the first time.
        work.run();
        driver.record(begin, stream);
        work.run();
        driver.record(end, stream);
        driver.await(stream);
        return driver.elapsedMillis(begin, end);
    }

    @Override
    public void close() {
        driver.closeEvent(begin);
        driver.closeEvent(end);
        driver.closeStream(stream);
        driver.close();
    }
}
