package org.morphogen.node.cuda;

import java.util.Collections;
import java.util.List;
import org.morphogen.node.memory.ChunkRows;
import org.morphogen.node.memory.MemoryBudget;
import org.morphogen.node.memory.RowMemory;
import org.morphogen.node.numa.MemoryBank;
import org.morphogen.node.numa.MemoryBanks;

/**
 * The memory of one or more GPUs, for chunks. Each GPU is a memory bank, and a chunk lies on one of them. Thread-safe.
 */
final class GpuMemory implements RowMemory {
    /**
     * How much of a chunk a GPU scans at once: all of it. Reading that much takes a GPU about ten times as long as
     * starting a scan.
     */
    static final long SEGMENT_BYTES = 1L << 30;

    private final List<Gpu> gpus;
    private final MemoryBudget budget;

    /** Limits the memory of all chunks together to {@code limitBytes}, and on each GPU to what is free there. */
    GpuMemory(List<Gpu> gpus, long limitBytes) {
        this.gpus = List.copyOf(gpus);
        List<MemoryBank> banks = gpus.stream()
                .map(gpu -> new MemoryBank(gpu.facts().index(), Collections.emptyList()))
                .toList();
        this.budget = new MemoryBudget(
                limitBytes,
                new MemoryBanks(banks),
                gpus.stream().map(gpu -> CudaEngine.roomBytes(gpu.facts())).toList());
    }

    @Override
    public MemoryBudget budget() {
        return budget;
    }

    @Override
    public long reservedBytes(int rowBytes, int rows) {
        return GpuRows.bytes(rowBytes, rows);
    }

    @Override
    public ChunkRows allocate(int rowBytes, int rows, int bank) {
        return GpuRows.allocate(gpus.get(bank), rowBytes, rows);
    }

    @Override
    public long segmentBytes() {
        return SEGMENT_BYTES;
    }
}
