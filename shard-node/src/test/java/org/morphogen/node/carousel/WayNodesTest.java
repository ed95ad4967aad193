package org.morphogen.node.carousel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.DpfEvaluator;
import org.morphogen.dpf.DpfKey;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.dpf.DpfNodes;
import org.morphogen.fixture.Seeds;
import org.morphogen.node.layout.SegmentGeometry;
import org.morphogen.node.memory.ChunkRows;
import org.morphogen.node.memory.HostMemory;
import org.morphogen.node.memory.MemoryBudget;
import org.morphogen.snapshot.ChunkGeometry;

class WayNodesTest {
    @Test
    void chunksInAnyOrderGetTheirOwnLeavesFromBoundedMemory() {
        ChunkGeometry geometry = new ChunkGeometry(16, 300 * 128, 128);
        SegmentGeometry segments = SegmentGeometry.of(geometry, 1 << 30);
        DpfKey key = new DpfKeyGenerator(Seeds.secureRandom())
                .generate(geometry.domain(), 77)
                .of(0);
        ChunkRows rows = new HostMemory(new MemoryBudget(1 << 20)).allocate(16, 128, 0);
        List<WayScan.Chunk> chunks = IntStream.of(3, 127, 128, 299, 5, 255, 257)
                .mapToObj(index -> new WayScan.Chunk(index, segments, rows, 0, Optional.empty()))
                .toList();
        WayNodes nodes = new WayNodes(new WayScan(0, List.of(key), chunks));
        DpfEvaluator evaluator = new DpfEvaluator();
        byte[] found = new byte[DpfDomain.LEAF_BYTES];
        byte[] expected = new byte[DpfDomain.LEAF_BYTES];

        for (WayScan.Chunk chunk : chunks) {
            DpfNodes[] own = nodes.of(chunk, evaluator);
            evaluator.leavesBelow(new DpfKey[] {key}, own, 1, chunk.index(), 1, found, 0);
            evaluator.leaves(key, chunk.index(), 1, expected, 0);
            assertThat(found).as("chunk %d", chunk.index()).isEqualTo(expected);
            assertThat(own[0].count()).isLessThanOrEqualTo(128);
        }
        assertThat(nodes.of(chunks.get(0), evaluator)).isSameAs(nodes.of(chunks.get(1), evaluator));
        rows.free();
    }
}
