package org.morphogen.node.generation;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.morphogen.node.epoch.LiveChunk;
import org.morphogen.snapshot.ChunkId;

/**
 * Counts the accidents in which this node's own memory has changed rows. The leader shuts a node out for those, so rows that may
 * have come wrong from the leader or another node do not count. Neither does a chunk that has not been seen sound since the last
 * accident, which may have damaged it too. Thread-safe.
 */
final class MemoryFaults {
    private final Map<HeldChunk, Finding> findings = new HashMap<>();
    private long count;

    private record HeldChunk(long generation, ChunkId chunk) {}

    private sealed interface Finding {}

    /** The rows had right seals after this many accidents. */
    private record Sound(LiveChunk rows, long after) implements Finding {}

    /** The chunk was wrong in memory, and is loaded from disk again. */
    private record Reloaded(long after) implements Finding {}

    private record WrongOnDisk() implements Finding {}

    synchronized long count() {
        return count;
    }

    /** @param countBefore the {@link #count} when the scrubber's pass began */
    synchronized void foundSound(long generation, LiveChunk chunk, long countBefore) {
        if (findings.put(new HeldChunk(generation, chunk.id()), new Sound(chunk, countBefore))
                instanceof Reloaded(long after)) {
            countIfNew(after);
        }
    }

    /** Returns whether to load the chunk from disk again; false if that has not helped. */
    synchronized boolean foundWrong(long generation, LiveChunk chunk, long countBefore) {
        Finding next = findings.compute(new HeldChunk(generation, chunk.id()), (_, last) -> switch (last) {
            case null -> new Reloaded(countBefore);
            case Sound sound -> new Reloaded(sound.after());
            case Reloaded _, WrongOnDisk _ -> new WrongOnDisk();
        });
        return next instanceof Reloaded;
    }

    /** Notes that a chunk is taken anew from others. That counts only if its seals have broken while it was in memory. */
    synchronized void renewed(long generation, LiveChunk chunk, boolean hasRightSeals) {
        if (findings.remove(new HeldChunk(generation, chunk.id())) instanceof Sound(LiveChunk rows, long after)
                && rows == chunk
                && !hasRightSeals) {
            countIfNew(after);
        }
    }

    synchronized void retain(Collection<Long> generations) {
        findings.keySet().removeIf(held -> !generations.contains(held.generation()));
    }

    private void countIfNew(long soundAfter) {
        if (soundAfter == count) {
            count++;
        }
    }
}
