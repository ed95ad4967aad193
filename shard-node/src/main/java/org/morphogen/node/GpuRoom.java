package org.morphogen.node;

import org.morphogen.node.engine.EngineAvailability;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.node.memory.MemoryBudget;
import org.morphogen.node.numa.MemoryBanks;

/**
 * What a node that starts next can keep on this machine's GPUs.
 *
 * @param bytes what its setting {@code memory} may be at most
 * @param lack one sentence that says why there is no room; empty if there is some
 */
public record GpuRoom(int gpus, long bytes, String lack) {
    /** The driver's own use of a card differs a little from one process to the next. */
    private static final long MARGIN_BYTES = 128L << 20;

    /** A chunk lies on one GPU, so each further one may have a remainder that is too small for it. */
    private static final long CHUNK_BYTES = 1L << 30;

    /** Opens and tests the GPUs, and releases them again. No node may hold them meanwhile. */
    public static GpuRoom measure() {
        return switch (EngineChoice.CUDA.find(0)) {
            case EngineAvailability.Unavailable lacks -> new GpuRoom(0, 0, lacks.reason());
            case EngineAvailability.Available found -> {
                try (ScanEngine engine = found.engine()) {
                    MemoryBudget budget =
                            engine.memory(Long.MAX_VALUE, MemoryBanks.ONE).budget();
                    GpuRoom room = new GpuRoom(budget.banks().count(), budget.limitBytes(), "");
                    yield room.safeBytes() > 0
                            ? room
                            : new GpuRoom(
                                    0,
                                    0,
                                    "the GPUs have less free memory than the engine itself needs, 640 MiB each;"
                                            + " nvidia-smi shows what is using it.");
                }
            }
        };
    }

    /** Returns the size of the chunks that will surely fit. */
    public long safeBytes() {
        return gpus == 0 ? 0 : bytes - gpus * MARGIN_BYTES - (gpus - 1) * CHUNK_BYTES;
    }
}
