package org.morphogen.node.carousel;

import java.util.IntSummaryStatistics;
import org.jspecify.annotations.Nullable;
import org.morphogen.dpf.DpfEvaluator;
import org.morphogen.dpf.DpfNodes;
import org.morphogen.node.layout.SegmentGeometry;

/** Expands a query's keys for one way down to the nodes of a chunk's segments. Thread-safe. */
final class WayNodes {
    /** As many as a full chunk in main memory has segments, so a key takes no more memory than there. */
    private static final int MAX_SHARED_NODES = 128;

    private final WayScan way;
    private DpfNodes @Nullable [] shared;

    WayNodes(WayScan way) {
        this.way = way;
    }

    /** Returns nodes for each key, among them those of all the chunk's segments. */
    DpfNodes[] of(WayScan.Chunk chunk, DpfEvaluator evaluator) {
        SegmentGeometry geometry = chunk.geometry();
        return geometry.segmentsPerChunk() == 1 && way.chunks().size() > 1
                ? shared(chunk.index(), geometry.level(), evaluator)
                : expand(
                        geometry.level(),
                        geometry.firstNode(chunk.index()),
                        geometry.usedSegments(chunk.rows().bytes()),
                        evaluator);
    }

    /** On a GPU a chunk is one node, and a path from the root for each key would take as long as the chunk's scan. */
    private synchronized DpfNodes[] shared(int chunk, int level, DpfEvaluator evaluator) {
        int group = chunk / MAX_SHARED_NODES;
        if (shared == null || shared[0].first() / MAX_SHARED_NODES != group) {
            IntSummaryStatistics near = way.chunks().stream()
                    .mapToInt(WayScan.Chunk::index)
                    .filter(index -> index / MAX_SHARED_NODES == group)
                    .summaryStatistics();
            shared = expand(level, near.getMin(), near.getMax() - near.getMin() + 1, evaluator);
        }
        return shared;
    }

    private DpfNodes[] expand(int level, long first, int count, DpfEvaluator evaluator) {
        DpfNodes[] made = new DpfNodes[way.keys().size()];
        for (int key = 0; key < made.length; key++) {
            made[key] = new DpfNodes();
            evaluator.expand(way.keys().get(key), level, first, count, made[key]);
        }
        return made;
    }
}
