package org.morphogen.bench.endurance;

import java.util.Map;
import java.util.Objects;

/**
 * The state of a run after some blocks.
 *
 * @param seconds since the first block
 * @param deltaBytes what the node has added to its delta log so far
 * @param processes by name
 */
public record Sample(long blocks, double seconds, long deltaBytes, Map<String, Footprint> processes) {
    /**
     * What one process takes.
     *
     * @param writtenBytes since its start, as the kernel counts them for the disk
     * @param diskBytes the largest size of its folder since the sample before
     * @param pauseMillis the longest pause of its collector since the sample before
     * @param residentBytes the most memory that it has occupied
     */
    public record Footprint(
            long writtenBytes,
            long diskBytes,
            long liveHeapBytes,
            double pauseMillis,
            long openFiles,
            long residentBytes) {}

    public Footprint of(String process) {
        return Objects.requireNonNull(processes.get(process));
    }
}
