package org.morphogen.coordinator.generation.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.protocol.v1.WayChunks;

/** Shard 0 has way 0 and begins way 1, shard 1 continues that, and shard 2 ends it and has way 2. */
class WholeWaysTest {
    private final ServedGeneration.Builder stored = ServedGeneration.newBuilder()
            .addShards(shard(0, "a", "b").addChunks(way(0, 0, 6)).addChunks(way(1, 0, 1)))
            .addShards(shard(1, "c", "d").addChunks(way(1, 1, 4)))
            .addShards(shard(2, "f", "e").addChunks(way(1, 5, 1)).addChunks(way(2, 0, 6)));

    private static Shard.Builder shard(int id, String... nodes) {
        Shard.Builder shard = Shard.newBuilder().setId(id);
        Stream.of(nodes)
                .forEach(node -> shard.addReplicasBuilder()
                        .setNodeId(node)
                        .setReady(true)
                        .setLanes(true)
                        .setFolds(true)
                        .setForwards(true));
        return shard;
    }

    private static WayChunks way(int way, int first, int count) {
        return WayChunks.newBuilder()
                .setTable("t")
                .setWay(way)
                .addRanges(ChunkRange.newBuilder().setFirst(first).setCount(count))
                .build();
    }

    private List<Shard> sent() {
        return WholeWays.forClients(stored.build()).getShardsList();
    }

    private Stream<Replica> sentReplicas() {
        return sent().stream().flatMap(shard -> shard.getReplicasList().stream());
    }

    private void cut(Set<String> from, Set<String> to) {
        WholeWays.markCutOff(
                stored,
                node -> Stream.of("a", "b", "c", "d", "e", "f")
                        .filter(other -> !from.contains(node) || !to.contains(other))
                        .toList());
    }

    @Test
    void eachWayIsWholeAtItsEntryShard() {
        assertThat(sent())
                .extracting(Shard::getId, Shard::getChunksList)
                .containsExactly(tuple(0, List.of(way(0, 0, 6), way(1, 0, 6))), tuple(2, List.of(way(2, 0, 6))));
        assertThat(sentReplicas())
                .allMatch(replica -> replica.getReady() && replica.getLanes() && replica.getFolds())
                .noneMatch(Replica::getForwards)
                .extracting(Replica::getNodeId)
                .containsExactly("a", "b", "f", "e");
    }

    @Test
    void anEntryNodeHasFoldsOnlyIfAllHoldersOfItsWaysHave() {
        stored.getShardsBuilder(1).getReplicasBuilder(1).setFolds(false);
        assertThat(sentReplicas()).map(Replica::getFolds).containsExactly(false, false, true, true);
    }

    @Test
    void aShardWithoutAReadyReplicaMeansTheRealShards() {
        stored.getShardsBuilder(1).getReplicasBuilder(0).setReady(false);
        assertThat(sentReplicas()).allMatch(Replica::getReady);
        stored.getShardsBuilder(1).getReplicasBuilder(1).setReady(false);
        assertThat(sentReplicas()).map(Replica::getReady).containsExactly(true, true, false, false, true, true);
    }

    @Test
    void anEntryNodeIsReadyOnlyWhileItReachesAHolderOfEveryPart() {
        cut(Set.of("a"), Set.of("c"));
        assertThat(sentReplicas()).allMatch(Replica::getReady);
        cut(Set.of("a"), Set.of("c", "d"));
        assertThat(sentReplicas()).map(Replica::getReady).containsExactly(false, true, true, true);
    }

    @Test
    void clientsSumIfNoEntryNodeCan() {
        cut(Set.of("a", "b"), Set.of("c", "d"));
        assertThat(sentReplicas()).hasSize(6).allMatch(replica -> replica.getReady() && !replica.getCutOff());
    }
}
