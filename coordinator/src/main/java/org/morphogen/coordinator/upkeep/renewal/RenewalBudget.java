package org.morphogen.coordinator.upkeep.renewal;

import org.morphogen.coordinator.building.workers.BuildWorkers;
import org.morphogen.failure.FailureReason;
import org.morphogen.settings.ByteSize;

/**
 * What a renewal may take without harm to serving. It runs in the coordinator's heap, whose exhaustion ends that process, and on a
 * disk that a node and ZooKeeper may share. docs/operating/sizing.md has the figures behind the rules.
 */
public record RenewalBudget(long matrixBytes, long freeDiskBytes, long heapBytes) {
    /** The copy, the build's files, and a margin. */
    private static final int COPIES = 3;

    private static final double BUILD_COPIES = 1.8;
    private static final int ROW_BYTES_PER_HEAP_BYTE = 18;
    private static final long HEAP_PER_THREAD = 200 << 20;

    /** Returns the threads for work on a snapshot of this size in this process. Fails like {@link #threads}. */
    public static int threadsFor(long matrixBytes) {
        return new RenewalBudget(matrixBytes, 0, Runtime.getRuntime().maxMemory())
                .threads(BuildWorkers.allProcessors());
    }

    boolean hasDiskForAll() {
        return freeDiskBytes >= COPIES * matrixBytes;
    }

    /** Fails with STORAGE_FAILED unless the whole renewal fits, which has written this much. */
    void requireDiskForAll(long writtenBytes) {
        requireDisk(COPIES * matrixBytes - writtenBytes);
    }

    /** Fails with STORAGE_FAILED unless the rest of a build fits, which has written this much. */
    void requireDiskForBuild(long writtenBytes) {
        requireDisk((long) (BUILD_COPIES * matrixBytes) - writtenBytes);
    }

    private void requireDisk(long bytes) {
        if (freeDiskBytes < bytes) {
            throw FailureReason.STORAGE_FAILED
                    .because("The renewal needs " + new ByteSize(bytes).display()
                            + " under 'snapshots', and that disk lacks the room.")
                    .advising("Enlarge it, or run 'morphogen admin prune'.");
        }
    }

    /** Leaves half of the processors, and half of the spare heap, to serving. Fails with CAPACITY_LACKING if no heap is spare. */
    int threads(int processors) {
        long needed = matrixBytes / ROW_BYTES_PER_HEAP_BYTE;
        if (heapBytes < needed) {
            throw FailureReason.CAPACITY_LACKING
                    .because("The renewal needs " + new ByteSize(needed).display()
                            + " of heap, and the coordinator has " + new ByteSize(heapBytes).display() + ".")
                    .advising("Restart it with 3 GiB more than the renewal needs, as -Xmx in MORPHOGEN_JAVA_OPTS.");
        }
        return Math.clamp((heapBytes - needed) / 2 / HEAP_PER_THREAD, 1, Math.max(1, processors / 2));
    }
}
