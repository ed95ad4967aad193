package org.morphogen.node.cuda;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open GPU. Beside the chunks it has a limited number of buffers, in host memory and on the GPU: {@value #LOADING} +
 * {@value #ACCESSING} of 4 MiB for copying rows, and those of the scans. Thread-safe.
 */
final class Gpu implements AutoCloseable {
    /** Maximum number of chunks that are loaded into a GPU's memory at the same time. */
    private static final int LOADING = 8;
    /**
     * Maximum number of threads that merge deltas into a GPU's rows, or read rows back, at the same time. They never
     * wait for chunks that are being loaded.
     */
    private static final int ACCESSING = 4;

    private static final int SCANS = 16;
    private static final Logger LOG = LoggerFactory.getLogger(Gpu.class);

    private final GpuProperties facts;
    private final CudaDriver driver;
    private final GpuBufferPool<RowTransferBuffer> loading;
    private final GpuBufferPool<RowTransferBuffer> accessing;
    private final GpuBufferPool<GpuSegmentScanner> passes;
    private final GpuFailureDetector watch = new GpuFailureDetector(System::nanoTime);
    /** Chunks whose rows are unusable because merging deltas into them failed halfway, with the failure. */
    private final Map<GpuRows, Throwable> corrupted = new ConcurrentHashMap<>();

    /** Opens the GPU and loads its program. Fails with CudaFailure. */
    Gpu(GpuProperties facts, byte[] ptx) {
        this.facts = facts;
        this.driver = CudaDriver.open(facts.index(), ptx);
        this.loading = new GpuBufferPool<>(LOADING, () -> new RowTransferBuffer(driver));
        this.accessing = new GpuBufferPool<>(ACCESSING, () -> new RowTransferBuffer(driver));
        this.passes = new GpuBufferPool<>(SCANS, () -> new GpuSegmentScanner(driver, facts));
    }

    GpuProperties facts() {
        return facts;
    }

    /** Returns why this process can no longer use the GPU or its chunks, and what to do; empty while the GPU works. */
    Optional<String> fault() {
        return driver.fatalFailure()
                .map(failure -> fault("has failed", failure, ", and check the GPU if it happens again."))
                .or(() -> corrupted.values().stream()
                        .findFirst()
                        .map(failure -> fault("failed to merge rows", failure, ".")))
                .or(() -> watch.problem().map(problem -> fault(problem) + ", and check the GPU if it happens again."));
    }

    private String fault(String what) {
        return "GPU " + facts.index() + " (" + facts.name() + ") " + what + "; restart the node";
    }

    private String fault(String what, Throwable failure, String more) {
        return fault(what + ", " + failure.getMessage()) + more;
    }

    /** Records that a chunk's rows are unusable, because merging deltas into them failed halfway. */
    void corrupted(GpuRows rows, Throwable failure) {
        corrupted.put(rows, failure);
    }

    /** Forgets that a chunk's rows were unusable, since their memory is being freed. */
    void forget(GpuRows rows) {
        corrupted.remove(rows);
    }

    /**
     * Frees GPU memory. A failure is only logged, also if the GPU is already closed; the memory then stays taken until
     * the process ends.
     */
    void free(long address) {
        try {
            driver.free(address);
        } catch (CudaFailure | IllegalStateException e) {
            if (driver.fatalFailure().isEmpty()) {
                LOG.error("Memory of GPU {} could not be freed", facts.index(), e);
            }
        }
    }

    CudaDriver driver() {
        return driver;
    }

    /** Returns the buffers for loading chunks into the GPU's memory. The borrower gives each back or discards it. */
    GpuBufferPool<RowTransferBuffer> loading() {
        return loading;
    }

    /** Lends {@code work} a buffer with which it reads or changes rows in the GPU's memory. */
    void access(Consumer<RowTransferBuffer> work) {
        lend(accessing, staging -> {
            work.accept(staging);
            return true;
        });
    }

    /** Runs a scan on the GPU, and records whether it succeeded, so that a GPU that no longer works is detected. */
    void pass(Consumer<GpuSegmentScanner> work) {
        long pass = watch.begin();
        try {
            lend(passes, item -> {
                work.accept(item);
                return true;
            });
            watch.succeeded(pass);
        } catch (RuntimeException | Error e) {
            watch.failed(pass, e);
            throw e;
        }
    }

    private static <T extends AutoCloseable, R> R lend(GpuBufferPool<T> pool, Function<T, R> work) {
        T item = pool.borrow();
        boolean succeeded = false;
        try {
            R result = work.apply(item);
            succeeded = true;
            return result;
        } finally {
            if (succeeded) {
                pool.giveBack(item);
            } else {
                pool.discard(item);
            }
        }
    }

    /** Closes a resource of the GPU. A failure is only logged, since the resource is lost together with the GPU. */
    static void closeQuietly(AutoCloseable item) {
        try {
            item.close();
        } catch (Exception e) {
            logUnreleased(e);
        }
    }

    static void logUnreleased(Exception failure) {
        LOG.debug("A resource of the GPU could not be released: {}", failure.getMessage());
    }

    @Override
    public void close() {
        loading.close();
        accessing.close();
        passes.close();
        if (loading.allReturned() && accessing.allReturned() && passes.allReturned()) {
            closeQuietly(driver);
        } else {
            // Leaves the GPU open, since closing it would free memory that is still in use.
            LOG.warn("GPU {} is still in use; it is released when this process ends", facts.index());
        }
    }
}
