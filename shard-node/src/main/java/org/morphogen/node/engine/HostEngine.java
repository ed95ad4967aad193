package org.morphogen.node.engine;

import java.lang.foreign.MemorySegment;
import org.morphogen.node.memory.HostMemory;
import org.morphogen.node.memory.MachineMemory;
import org.morphogen.node.memory.MemoryBudget;
import org.morphogen.node.memory.RowMemory;
import org.morphogen.node.numa.MemoryBanks;

/**
 * A scan engine that runs on the machine's processors and reads chunks in its main memory, not on a GPU. All such
 * engines use the same memory layout.
 */
public interface HostEngine extends ScanEngine {
    /** Creates the inner loop of a scan, with buffers of its own, for one thread. */
    ScanKernel newKernel();

    @Override
    default RowMemory memory(long limitBytes, MemoryBanks banks) {
        MachineMemory.requireAtLeast(limitBytes);
        return new HostMemory(new MemoryBudget(limitBytes, banks), this::chunkLoaded);
    }

    /**
     * Lets the engine adapt to the machine with a chunk that was just loaded, before any query reads the chunk.
     *
     * @param tiles all rows of the chunk, in the layout of {@link org.morphogen.node.layout.SlicedLayout}; only for
     *     reading, and only during this call
     */
    default void chunkLoaded(MemorySegment tiles) {}

    @Override
    default boolean scansFolds() {
        return true;
    }

    @Override
    default SegmentScan newScan() {
        return new HostSegmentScan(newKernel());
    }

    @Override
    default void warmUp() {
        EngineWarmUp.warm(this);
    }
}
