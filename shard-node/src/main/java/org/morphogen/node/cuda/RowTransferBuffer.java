package org.morphogen.node.cuda;

import java.lang.foreign.MemorySegment;
import org.morphogen.runtime.lifecycle.ClosingStack;

/**
 * A buffer for copying rows to a GPU and back: pinned host memory, GPU memory of the same size, and a stream. It has
 * two halves, so that one is filled while the other is copied. Not thread-safe.
 */
final class RowTransferBuffer implements AutoCloseable {
    /** Size of each half of the buffer. At least 32 rows of any width fit. */
    static final int HALF_BYTES = 2 << 20;

    private final CudaDriver driver;
    private final TransferBuffer buffer;
    private final long stream;
    private final long[] lastUse = new long[2];
    private final ClosingStack resources = new ClosingStack(Gpu::logUnreleased);
    private final KernelArguments arguments = new KernelArguments();
    private int half;

    /** Allocates the buffer. If a part of it cannot be allocated, releases the others and fails. */
    RowTransferBuffer(CudaDriver driver) {
        this.driver = driver;
        try {
            this.buffer = resources.add(new TransferBuffer(driver, 2L * HALF_BYTES));
            this.stream = resources.add(driver.newUrgentStream(), driver::closeStream);
            for (int i = 0; i < lastUse.length; i++) {
                lastUse[i] = resources.add(driver.newEvent(), driver::closeEvent);
            }
        } catch (RuntimeException | Error e) {
            resources.close();
            throw e;
        }
    }

    /**
     * Switches to the buffer's other half, after waiting until the GPU no longer uses it. Returns that half's host
     * memory.
     */
    MemorySegment next() {
        half = 1 - half;
        driver.awaitEvent(lastUse[half]);
        return pinned(HALF_BYTES);
    }

    /** Returns both halves as one buffer, after waiting until the GPU no longer uses them. */
    TransferBuffer whole() {
        await();
        return buffer;
    }

    /** Returns the GPU address of the buffer's current half. */
    long device() {
        return buffer.device() + (long) half * HALF_BYTES;
    }

    private MemorySegment pinned(long bytes) {
        return buffer.pinned().asSlice((long) half * HALF_BYTES, bytes);
    }

    long stream() {
        return stream;
    }

    KernelArguments arguments() {
        return arguments.begin();
    }

    /**
     * Starts to copy the first {@code bytes} bytes of the buffer's current half to the GPU, after all work that was
     * started before.
     */
    void send(long bytes) {
        driver.copyToDevice(device(), pinned(bytes), stream);
    }

    /**
     * Records that all GPU work on the buffer's current half is started, so that {@link #next} can wait for its end.
     */
    void markUsed() {
        driver.record(lastUse[half], stream);
    }

    /** Waits until the GPU has done all work started with this buffer. */
    void await() {
        driver.await(stream);
    }

    /**
     * Waits for running GPU work before it frees the memory, since the work may still write there. Does so even if the
     * work fails.
     */
    @Override
    public void close() {
        Gpu.closeQuietly(() -> driver.await(stream));
        resources.close();
    }
}
