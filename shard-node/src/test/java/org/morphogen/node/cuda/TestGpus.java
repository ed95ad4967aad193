package org.morphogen.node.cuda;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Assumptions;
import org.morphogen.node.memory.RowMemory;
import org.morphogen.node.numa.MemoryBanks;

/**
 * The CUDA engine on GPUs that the processor simulates, or with {@code -Dmorphogen.gpu=device} on the machine's GPUs.
 * {@code -Dmorphogen.capability=10} gives the simulated ones the byte-wide mma. Closing it checks that everything was released.
 */
public final class TestGpus implements AutoCloseable {
    /** Whether tests run on the machine's GPUs. */
    public static final boolean REAL = "device".equals(System.getProperty("morphogen.gpu"));

    private static final long MEMORY_BYTES = 256L << 20;

    private final Optional<HostGpu> host;
    private final CudaEngine engine;
    private final RowMemory memory;

    private TestGpus(Optional<HostGpu> host, CudaEngine engine) {
        this.host = host;
        this.engine = engine;
        this.memory = engine.memory(MEMORY_BYTES, MemoryBanks.ONE);
    }

    static boolean areThere() {
        return REAL || HostGpu.isThere();
    }

    static boolean areOfTheProcessor() {
        return !REAL && HostGpu.isThere();
    }

    /** Opens {@code count} GPUs with ample memory. Skips the test on a real machine with fewer GPUs. */
    public static TestGpus open(int count) {
        return open(count, 1 << 30);
    }

    /** Opens {@code count} simulated GPUs with {@code roomBytes} bytes for chunks each. Skips the test on real GPUs. */
    public static TestGpus withRoom(int count, long roomBytes) {
        Assumptions.assumeFalse(REAL, "a real GPU has the memory that it has");
        return open(count, CudaEngine.OWN_BYTES + roomBytes);
    }

    static TestGpus open(int count, long bytesEach) {
        return open(count, bytesEach, Integer.getInteger("morphogen.capability", 9), 4, UnaryOperator.identity());
    }

    /** Opens one emulated GPU, with its PTX after an edit. */
    static TestGpus emulated(int capability, int multiprocessors, UnaryOperator<String> edit) {
        return open(1, 1 << 30, capability, multiprocessors, edit);
    }

    private static TestGpus open(
            int count, long bytesEach, int capability, int multiprocessors, UnaryOperator<String> edit) {
        Optional<HostGpu> host = REAL ? Optional.empty() : Optional.of(HostGpu.with(count, bytesEach));
        for (int device = 0; host.isPresent() && device < count; device++) {
            host.get().setComputeCapability(device, capability, 0);
            host.get().setMultiprocessors(device, multiprocessors);
        }
        return switch (CudaDriver.find()) {
            case GpuAvailability.Available runs -> {
                Assumptions.assumeTrue(runs.gpus().size() >= count, "the machine has fewer GPUs");
                // Skips the engine's self-test, so that a test's counts contain only its own work.
                yield new TestGpus(
                        host,
                        new CudaEngine(
                                runs.gpus(),
                                gpu -> edit.apply(new String(CudaEngine.kernels(gpu), StandardCharsets.UTF_8))
                                        .getBytes(StandardCharsets.UTF_8)));
            }
            case GpuAvailability.Unavailable lacks -> throw new AssertionError(lacks.reason());
        };
    }

    /** Returns the driver of the processor. Skips the test on real GPUs. */
    public HostGpu host() {
        Assumptions.assumeTrue(host.isPresent(), "only the processor's driver fails when it is told to");
        return host.orElseThrow();
    }

    public CudaEngine engine() {
        return engine;
    }

    /** Returns the engine's memory, limited to 256 MiB. */
    public RowMemory memory() {
        return memory;
    }

    @Override
    public void close() {
        engine.close();
        host.ifPresent(gpus -> {
            try (gpus) {
                gpus.assertNothingIsLeft();
            }
        });
    }
}
