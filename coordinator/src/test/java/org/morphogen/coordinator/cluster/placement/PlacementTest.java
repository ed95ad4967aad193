package org.morphogen.coordinator.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.ChunkId;

class PlacementTest {
    private static final int ROUNDS = 300;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    @Tag("slow")
    void placesEveryChunkOnceWithinCapacityOnEnoughNodes(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < ROUNDS; round++) {
            String about = "seed " + seed + ", round " + round;
            int replicas = 1 + random.nextInt(3);
            List<SizedChunk> chunks = chunks(random);
            List<NodeCapacity> nodes = nodes(random, replicas + random.nextInt(20), 400);
            try {
                List<ShardRecord> shards = Placement.place(nodes, chunks, replicas);
                requireSound(about, shards, nodes, chunks, replicas);
            } catch (MorphogenException e) {
                assertThat(e.reason()).as(about).isEqualTo(FailureReason.CAPACITY_LACKING);
                assertThat(fitsInOrder(nodes, chunks, replicas)).as(about).isFalse();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13})
    void spreadsInProportionToFreeMemoryWithinOneChunk(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < ROUNDS; round++) {
            String about = "seed " + seed + ", round " + round;
            int replicas = 1 + random.nextInt(3);
            List<SizedChunk> chunks = chunks(random);
            long total = total(chunks);
            // Every group has much more memory than it needs, so a lack of memory never moves a boundary.
            List<NodeCapacity> nodes = nodes(random, replicas * (1 + random.nextInt(6)), 100).stream()
                    .map(node -> new NodeCapacity(node.nodeId(), node.endpoint(), node.freeBytes() + 3 * total))
                    .toList();
            List<ShardRecord> shards = Placement.place(nodes, chunks, replicas);
            List<NodeCapacity> ordered = ordered(nodes);
            long[] room = IntStream.range(0, nodes.size() / replicas)
                    .mapToLong(g -> ordered.get((g + 1) * replicas - 1).freeBytes())
                    .toArray();
            long largest = chunks.stream().mapToLong(SizedChunk::bytes).max().orElseThrow();
            // A group that is a ring divides its share among its nodes at each place.
            int ring = room.length > 1 ? replicas : 1;
            double perByte = (double) total / Arrays.stream(room).sum() / ring;
            double slowest = 0;
            for (int place = 0; place < replicas; place++) {
                int at = place;
                slowest += nodes.stream()
                        .mapToDouble(node -> scanned(node, at, shards, chunks) / node.freeBytes())
                        .max()
                        .orElseThrow();
            }
            assertThat(slowest / replicas)
                    .as(about)
                    .isLessThanOrEqualTo(perByte + (double) largest / room[room.length - 1]);
            if (replicas == 1) {
                assertThat(nodes)
                        .as(about)
                        .allSatisfy(node -> assertThat(scanned(node, 0, shards, chunks))
                                .isBetween(perByte * node.freeBytes() - largest, perByte * node.freeBytes() + largest));
            }
        }
    }

    private static double scanned(NodeCapacity node, int place, List<ShardRecord> shards, List<SizedChunk> chunks) {
        return shards.stream()
                .filter(shard -> shard.replicas().get(place).nodeId().equals(node.nodeId()))
                .mapToDouble(shard -> bytes(shard, chunks))
                .sum();
    }

    @Test
    void equalMachinesGetEqualWorkWhateverTheyStillHold() {
        List<SizedChunk> chunks =
                IntStream.range(0, 8).mapToObj(i -> chunk(0, i, 10)).toList();
        List<NodeCapacity> nodes =
                List.of(NodeCapacity.of("a", "127.0.0.1:1", 120, 10), NodeCapacity.of("b", "127.0.0.1:1", 120, 70));

        assertThat(chunkCounts(nodes, chunks)).containsExactly(4, 4);
    }

    private static List<Integer> chunkCounts(List<NodeCapacity> nodes, List<SizedChunk> chunks) {
        return Placement.place(nodes, chunks, 1).stream()
                .map(shard -> shard.chunks().size())
                .toList();
    }

    @Test
    void isTheSameWhateverTheOrderOfNodes() {
        Random random = new Random(5);
        List<SizedChunk> chunks = chunks(random);
        List<NodeCapacity> nodes = new ArrayList<>(nodes(random, 9, 1000));
        List<ShardRecord> shards = Placement.place(nodes, chunks, 2);
        Collections.shuffle(nodes, random);

        assertThat(Placement.place(nodes, chunks, 2)).isEqualTo(shards);
    }

    @Test
    void usesSpareNodesAsFurtherReplicas() {
        List<SizedChunk> chunks = List.of(chunk(0, 0, 10));
        List<NodeCapacity> nodes = List.of(node("a", 50), node("b", 40), node("c", 30), node("d", 20), node("e", 5));

        List<ShardRecord> shards = Placement.place(nodes, chunks, 2);

        assertThat(shards).hasSize(1);
        assertThat(shards.getFirst().replicas())
                .extracting(ReplicaRecord::nodeId)
                .as("e is too small")
                .containsExactly("a", "b", "c", "d");
    }

    @Test
    void nodesThatDoNotDivideByReplicasShareWhatNoneCanHoldWhole() {
        List<SizedChunk> chunks =
                IntStream.range(0, 9).mapToObj(i -> chunk(0, i, 1L << 30)).toList();
        List<NodeCapacity> nodes = List.of(node("a", 8L << 30), node("b", 8L << 30), node("c", 8L << 30));

        List<ShardRecord> shards = Placement.place(nodes, chunks, 2);

        assertThat(shards)
                .extracting(shard ->
                        shard.replicas().stream().map(ReplicaRecord::nodeId).toList())
                .containsExactly(List.of("a", "b"), List.of("b", "c"), List.of("c", "a"));
        requireSound("three nodes of 8 GiB", shards, nodes, chunks, 2);
    }

    @Test
    void aNodeWithoutRoomDoesNotKeepTheOthersFromSharing() {
        List<SizedChunk> chunks =
                IntStream.range(0, 9).mapToObj(i -> chunk(0, i, 10)).toList();
        List<NodeCapacity> nodes = List.of(node("a", 80), node("b", 80), node("c", 80), node("d", 0));

        requireSound("a full disk", Placement.place(nodes, chunks, 2), nodes, chunks, 2);
    }

    @Test
    void saysWithFiguresThatNodesAreTooFew() {
        MorphogenException lacking = catchThrowableOfType(
                MorphogenException.class, () -> Placement.place(List.of(node("a", 100)), List.of(chunk(0, 0, 10)), 2));

        assertThat(lacking.reason()).isEqualTo(FailureReason.CAPACITY_LACKING);
        assertThat(lacking).hasMessageContaining("2 replicas").hasMessageContaining("1 answer");
        assertThat(lacking.facts())
                .containsEntry("nodes", "1")
                .containsEntry("replicas", "2")
                .containsEntry("neededBytes", "10")
                .containsEntry("freeBytes", "100");
    }

    @Test
    void saysWithFiguresThatMemoryIsTooLittle() {
        List<NodeCapacity> nodes = List.of(node("a", 3L << 30), node("b", 1L << 30));
        List<SizedChunk> chunks = List.of(chunk(0, 0, 2L << 30));

        assertThatThrownBy(() -> Placement.place(nodes, chunks, 2))
                .isInstanceOf(MorphogenException.class)
                .hasMessageContaining("4.0 GiB")
                .hasMessageContaining("2.0 GiB");
    }

    @Test
    void nonsenseFromANodeCountsAsNoRoom() {
        assertThat(NodeCapacity.of("a", "127.0.0.1:1", 10, 20).freeBytes()).isZero();
        assertThat(NodeCapacity.of("a", "127.0.0.1:1", Long.MAX_VALUE, 0).freeBytes())
                .isEqualTo(NodeCapacity.MAX_BYTES);
    }

    private static void requireSound(
            String about, List<ShardRecord> shards, List<NodeCapacity> nodes, List<SizedChunk> chunks, int replicas) {
        List<ChunkId> placed =
                shards.stream().flatMap(shard -> shard.chunks().stream()).toList();
        assertThat(placed)
                .as(about + ": every chunk once, in order, so each shard is contiguous")
                .containsExactlyElementsOf(chunks.stream().map(SizedChunk::id).toList());
        Map<String, Long> free = new HashMap<>();
        nodes.forEach(node -> free.put(node.nodeId(), node.freeBytes()));
        for (ShardRecord shard : shards) {
            assertThat(shard.replicas().size()).as(about).isGreaterThanOrEqualTo(replicas);
            for (ReplicaRecord replica : shard.replicas()) {
                free.merge(replica.nodeId(), -bytes(shard, chunks), Long::sum);
            }
        }
        assertThat(free.values()).as(about).allSatisfy(left -> assertThat(left).isNotNegative());
    }

    /**
     * The expected result: filling the groups completely, largest first, places all chunks whenever any division does.
     */
    private static boolean fitsInOrder(List<NodeCapacity> nodes, List<SizedChunk> chunks, int replicas) {
        List<NodeCapacity> ordered = ordered(nodes);
        int next = 0;
        for (int g = 0; g < ordered.size() / replicas; g++) {
            long left = ordered.get((g + 1) * replicas - 1).freeBytes();
            while (next < chunks.size() && chunks.get(next).bytes() <= left) {
                left -= chunks.get(next++).bytes();
            }
        }
        return next == chunks.size();
    }

    private static List<NodeCapacity> ordered(List<NodeCapacity> nodes) {
        return nodes.stream()
                .sorted((a, b) -> a.freeBytes() == b.freeBytes()
                        ? a.nodeId().compareTo(b.nodeId())
                        : Long.compare(b.freeBytes(), a.freeBytes()))
                .toList();
    }

    private static long bytes(ShardRecord shard, List<SizedChunk> chunks) {
        return chunks.stream()
                .filter(chunk -> shard.chunks().contains(chunk.id()))
                .mapToLong(SizedChunk::bytes)
                .sum();
    }

    private static long total(List<SizedChunk> chunks) {
        return chunks.stream().mapToLong(SizedChunk::bytes).sum();
    }

    private static List<SizedChunk> chunks(Random random) {
        int perWay = 1 + random.nextInt(20);
        long bytes = 1L + random.nextInt(40);
        long lastBytes = 1L + random.nextInt((int) bytes);
        return IntStream.range(0, 3 * perWay)
                .mapToObj(i -> chunk(i / perWay, i % perWay, i % perWay == perWay - 1 ? lastBytes : bytes))
                .toList();
    }

    private static List<NodeCapacity> nodes(Random random, int count, int maxBytes) {
        return IntStream.range(0, count)
                .mapToObj(i -> node("n" + i, random.nextInt(maxBytes)))
                .toList();
    }

    private static SizedChunk chunk(int way, int index, long bytes) {
        return new SizedChunk(new ChunkId("accounts", way, index), bytes);
    }

    private static NodeCapacity node(String id, long freeBytes) {
        return new NodeCapacity(id, "127.0.0.1:1", freeBytes);
    }
}
