package org.morphogen.node.cuda;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.morphogen.node.engine.EngineAvailability;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.node.engine.SegmentScan;
import org.morphogen.node.memory.RowMemory;
import org.morphogen.node.numa.MemoryBanks;
import org.morphogen.settings.ByteSize;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps chunks in the memory of NVIDIA GPUs and scans them there. Uses all GPUs that the process sees; each holds
 * different chunks. Thread-safe.
 *
 * <p>After a serious failure, such as a crashed kernel or a missing card, this process cannot use the GPU again:
 * {@link #fault} then returns the reason.
 */
public final class CudaEngine implements ScanEngine {
    /** Memory of each GPU that is kept free of chunks, for the GPU's program and the buffers of scans and loads. */
    static final long OWN_BYTES = 512L << 20;

    /** Ends the message that says why a GPU cannot be used. */
    static final String ADVICE = "; check it with nvidia-smi, or exclude it with CUDA_VISIBLE_DEVICES.";

    /** The kernels with the product of bits, and with that of bytes. */
    public static final List<String> PTX_FILES = List.of("kernels.ptx", "kernels-byte-mma.ptx");

    /** The first compute capability whose tensor cores lack the product of bits. */
    private static final int BYTE_MMA_MAJOR = 10;

    private static final Logger LOG = LoggerFactory.getLogger(CudaEngine.class);

    private final List<Gpu> gpus = new ArrayList<>();

    /** Opens the engine on these GPUs, without testing whether they compute correctly. Fails with CudaFailure. */
    CudaEngine(List<GpuProperties> found) {
        this(found, CudaEngine::kernels);
    }

    CudaEngine(List<GpuProperties> found, Function<GpuProperties, byte[]> ptx) {
        try {
            for (GpuProperties facts : found) {
                gpus.add(new Gpu(facts, ptx.apply(facts)));
                LOG.info("GPU {}: {}, {} for chunks", facts.index(), facts.name(), new ByteSize(roomBytes(facts)));
            }
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /** Returns the CUDA engine, or why it cannot run on this machine or not with that much memory for chunks. */
    public static EngineAvailability find(long memoryBytes) {
        return switch (CudaDriver.find()) {
            case GpuAvailability.Unavailable lacks -> new EngineAvailability.Unavailable(lacks.reason());
            case GpuAvailability.Available runs -> {
                runs.leftOut().forEach(LOG::warn);
                yield open(runs.gpus(), memoryBytes);
            }
        };
    }

    /** Opens the CUDA engine on a single GPU. Fails with CudaFailure. */
    public static CudaEngine open(GpuProperties gpu) {
        return new CudaEngine(List.of(gpu));
    }

    private static EngineAvailability open(List<GpuProperties> gpus, long memoryBytes) {
        long room = gpus.stream().mapToLong(CudaEngine::roomBytes).sum();
        if (memoryBytes > room) {
            return new EngineAvailability.Unavailable("memory is " + new ByteSize(memoryBytes) + " (" + memoryBytes
                    + " bytes), and the GPUs have " + new ByteSize(room) + " (" + room
                    + " bytes) free for chunks; set memory to no more than that.");
        }
        CudaEngine engine;
        try {
            engine = new CudaEngine(gpus);
        } catch (RuntimeException e) {
            return new EngineAvailability.Unavailable("a GPU cannot be used: " + e.getMessage() + ADVICE);
        }
        Optional<String> problem = SelfTest.of(engine.gpus);
        if (problem.isPresent()) {
            engine.close();
            return new EngineAvailability.Unavailable(problem.get());
        }
        return new EngineAvailability.Available(engine);
    }

    /** Returns how many bytes of a GPU's memory chunks may take. */
    static long roomBytes(GpuProperties facts) {
        return Math.max(0, facts.freeBytes() - OWN_BYTES);
    }

    /** Returns the PTX of all kernels, in the form that is fastest on this GPU. */
    public static byte[] kernels(GpuProperties gpu) {
        String file = gpu.computeMajor() >= BYTE_MMA_MAJOR ? PTX_FILES.getLast() : PTX_FILES.getFirst();
        try (InputStream ptx = CudaEngine.class.getResourceAsStream(file)) {
            if (ptx == null) {
                throw new IllegalStateException(file + " is missing from the build");
            }
            return ptx.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String name() {
        return "cuda";
    }

    @Override
    public RowMemory memory(long limitBytes, MemoryBanks banks) {
        return new GpuMemory(gpus, limitBytes);
    }

    /**
     * Returns the number of scanning threads: two for each GPU, so that one prepares its next scan while the GPU works
     * for the other.
     */
    @Override
    public int scanThreads() {
        return 2 * gpus.size();
    }

    @Override
    public SegmentScan newScan() {
        return new CudaScan();
    }

    @Override
    public Optional<String> fault() {
        return gpus.stream().flatMap(gpu -> gpu.fault().stream()).findFirst();
    }

    @Override
    public void close() {
        gpus.forEach(Gpu::close);
    }
}
