package org.morphogen.coordinator.cluster.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.snapshot.ChunkId;

/**
 * Consecutive chunks of one way.
 *
 * @param table name of the table
 * @param way number of the way
 * @param first index of the first chunk
 * @param count number of chunks, at least one
 */
public record ConsecutiveChunks(String table, int way, int first, int count) {
    public ConsecutiveChunks {
        if (way < 0 || first < 0 || count < 1) {
            throw new IllegalArgumentException("a run of chunks has a way, a first chunk and at least one chunk");
        }
    }

    /** Combines ascending chunks into as few runs of consecutive chunks as possible. */
    public static List<ConsecutiveChunks> of(List<ChunkId> chunks) {
        List<ConsecutiveChunks> runs = new ArrayList<>();
        for (ChunkId next : chunks) {
            if (!runs.isEmpty() && runs.getLast().continuesWith(next)) {
                runs.set(runs.size() - 1, runs.getLast().longer());
            } else {
                runs.add(new ConsecutiveChunks(next.table(), next.way(), next.index(), 1));
            }
        }
        return runs;
    }

    /** Returns the chunks of this run, ascending. */
    public Stream<ChunkId> chunks() {
        return IntStream.range(first, first + count).mapToObj(index -> new ChunkId(table, way, index));
    }

    /** Whether {@code chunk} directly follows the last chunk of this run. */
    boolean continuesWith(ChunkId chunk) {
        return chunk.table().equals(table) && chunk.way() == way && chunk.index() == first + count;
    }

    /** Returns this run extended by one chunk. */
    ConsecutiveChunks longer() {
        return new ConsecutiveChunks(table, way, first, count + 1);
    }
}
