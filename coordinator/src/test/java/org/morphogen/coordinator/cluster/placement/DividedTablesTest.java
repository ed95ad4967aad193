package org.morphogen.coordinator.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.morphogen.coordinator.cluster.placement.PlannedNode.Standing;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.ChunkId;

/** How many times as fast as one node a party reads mainnet's tables, by the bytes that its busiest node scans. */
class DividedTablesTest {
    private static final long AMPLE = 300L << 30;
    private static final List<String> ACCOUNT = List.of("account-branches", "account-groups");
    private static final List<String> ESTIMATE =
            List.of("account-branches", "account-groups", "code", "slot-branches", "slot-groups");
    private static final List<SizedChunk> CHUNKS = Stream.of(
                    table("account-branches", 0.8e9, 560),
                    table("account-groups", 26.3e9, 4096),
                    table("code", 21.2e9, 2048),
                    table("slot-branches", 5.4e9, 560),
                    table("slot-groups", 87e9, 4096))
            .flatMap(List::stream)
            .toList();
    private static final long TOTAL = SizedChunk.total(CHUNKS);

    private final Map<String, PlannedNode> nodes = new TreeMap<>();
    private long copied;

    private static List<SizedChunk> table(String name, double bytes, int rowBytes) {
        long chunkBytes = (long) ChunkGeometry.largestChunkRows(rowBytes) * rowBytes;
        long wayBytes = (long) (bytes / 3);
        List<SizedChunk> chunks = new ArrayList<>();
        for (int way = 0; way < 3; way++) {
            for (int index = 0; index * chunkBytes < wayBytes; index++) {
                chunks.add(new SizedChunk(
                        new ChunkId(name, way, index), Math.min(chunkBytes, wayBytes - index * chunkBytes)));
            }
        }
        return chunks;
    }

    private void add(long memory, String zone) {
        String id = "n%02d".formatted(nodes.size());
        nodes.put(id, new PlannedNode(id, "127.0.0.1:1", zone, memory, Standing.IN_USE));
    }

    private void add(int count, long memory) {
        IntStream.range(0, count).forEach(_ -> add(memory, ""));
    }

    private AssignmentRecord publish(int replicas) {
        return new AssignmentRecord(
                1,
                1,
                Placement.place(
                        nodes.values().stream().map(PlannedNode::capacity).toList(), CHUNKS, replicas));
    }

    /** Lets the planner move chunks until it rests. No node may ever have more than its room. */
    private AssignmentRecord rest(AssignmentRecord start, int replicas) {
        RebalancePlanner planner = new RebalancePlanner(CHUNKS, nodes, replicas);
        AssignmentRecord present = start;
        for (int step = 0; step < 200; step++) {
            Optional<AssignmentRecord> next = planner.after(present, (node, _) -> planner.isThere(node), true);
            if (next.isEmpty()) {
                return present;
            }
            for (PlannedNode node : nodes.values()) {
                Set<ChunkId> before = Set.copyOf(present.chunksOf(node.nodeId()));
                Set<ChunkId> after = Set.copyOf(next.get().chunksOf(node.nodeId()));
                assertThat(bytes(after::contains)).isLessThanOrEqualTo(node.roomBytes());
                copied += bytes(chunk -> after.contains(chunk) && !before.contains(chunk));
            }
            present = next.get().withoutFormer();
        }
        throw new AssertionError("does not come to rest: " + present);
    }

    private static long bytes(Predicate<ChunkId> counts) {
        return SizedChunk.total(
                CHUNKS.stream().filter(chunk -> counts.test(chunk.id())).toList());
    }

    private static double speedUp(AssignmentRecord assignment, List<String> tables, int place) {
        long busiest = 0;
        for (String table : tables) {
            Map<String, Long> scanned = new HashMap<>();
            for (ShardRecord shard : assignment.shards()) {
                Set<ChunkId> held = Set.copyOf(shard.chunks());
                scanned.merge(
                        shard.replicas().get(place).nodeId(),
                        bytes(chunk -> chunk.table().equals(table) && held.contains(chunk)),
                        Long::sum);
            }
            busiest += Collections.max(scanned.values());
        }
        return (double) bytes(chunk -> tables.contains(chunk.table())) / busiest;
    }

    private static void assertSpeedUp(AssignmentRecord assignment, int replicas, double goal) {
        for (int place = 0; place < replicas; place++) {
            assertThat(speedUp(assignment, ACCOUNT, place)).isGreaterThanOrEqualTo(goal);
            assertThat(speedUp(assignment, ESTIMATE, place)).isGreaterThanOrEqualTo(goal);
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 1, 2.8", "6, 1, 5.2", "12, 1, 9.5", "3, 2, 2.8", "4, 2, 3.5", "6, 2, 5.2", "12, 3, 9.5"})
    void atPublicationAndAfterGrowingNodeByNode(int count, int replicas, double goal) {
        add(replicas, AMPLE);
        AssignmentRecord grown = publish(replicas);
        while (nodes.size() < count) {
            add(1, AMPLE);
            grown = rest(grown, replicas);
        }
        assertSpeedUp(grown, replicas, goal);
        assertSpeedUp(publish(replicas), replicas, goal);
    }

    @Test
    void aNewNodeTakesTheRoleThatMovesLeast() {
        add(11, AMPLE);
        AssignmentRecord before = publish(1);
        add(1, AMPLE);
        rest(before, 1);
        assertThat(copied).as("at the end of the row, it would move a half").isLessThan((long) (0.36 * TOTAL));
    }

    @ParameterizedTest
    @EnumSource(names = {"DRAINED", "LOST"})
    void afterANodeHasLeft(Standing standing) {
        add(7, AMPLE);
        AssignmentRecord before = publish(2);
        nodes.put("n02", new PlannedNode("n02", "127.0.0.1:1", "", AMPLE, standing));
        assertSpeedUp(rest(before, 2), 2, 5.2);
    }

    @Test
    void aReplacementTakesTheLostNodesPlaceAndNothingElseMoves() {
        add(6, AMPLE);
        AssignmentRecord before = publish(2);
        add(1, AMPLE);
        nodes.put("n02", new PlannedNode("n02", "127.0.0.1:1", "", AMPLE, Standing.LOST));
        assertSpeedUp(rest(before, 2), 2, 5.2);
        assertThat(copied).isEqualTo(bytes(Set.copyOf(before.chunksOf("n02"))::contains));
    }

    /** Release 0.7.0 cut the list of all chunks once. Nodes here have room for a fifth more than their share. */
    @ParameterizedTest
    @CsvSource({"3, 2.8", "6, 5.2"})
    void fromWholeTablesWithLittleRoom(int count, double goal) {
        add(count, TOTAL * 6 / 5 / count);
        List<NodeGroup> groups = NodeGroup.disjoint(
                nodes.values().stream().map(PlannedNode::capacity).toList(), 1);
        List<ShardRecord> shards = new ArrayList<>();
        Layout.divide(List.of(CHUNKS), groups)
                .orElseThrow()
                .groups()
                .forEach((group, chunks) -> shards.add(new ShardRecord(
                        shards.size(),
                        List.of(new ReplicaRecord(group.nodes().getFirst().nodeId(), "127.0.0.1:1")),
                        ConsecutiveChunks.of(chunks.stream().map(SizedChunk::id).toList()))));
        AssignmentRecord released = new AssignmentRecord(1, 1, shards);

        assertThat(speedUp(released, ACCOUNT, 0)).isLessThan(1.5);
        assertSpeedUp(rest(released, 1), 1, goal);
    }

    @Test
    void aNodeWithTwiceTheMemoryTakesTwiceAsMuchOfEachLargeTable() {
        add(1, AMPLE);
        add(2, AMPLE / 2);
        Set<ChunkId> held = Set.copyOf(publish(1).chunksOf("n00"));
        for (String table : List.of("account-groups", "code", "slot-groups")) {
            assertThat((double) bytes(chunk -> chunk.table().equals(table) && held.contains(chunk))
                            / bytes(chunk -> chunk.table().equals(table)))
                    .isBetween(0.46, 0.54);
        }
    }

    @ParameterizedTest
    @CsvSource({"a b c, 2.8", "a a b b, 3.5", "a a b, 1.9", "a a b b c, 4.3", "a a a b b b c c c, 7"})
    void noRingPutsTwoReplicasIntoOneZone(String zones, double goal) {
        Stream.of(zones.split(" ")).forEach(zone -> add(AMPLE, zone));
        AssignmentRecord placed = rest(publish(2), 2);
        assertSpeedUp(placed, 2, goal);
        assertThat(copied).isZero();
        assertThat(placed.shards())
                .allSatisfy(shard -> assertThat(shard.replicas().subList(0, 2))
                        .extracting(replica -> Objects.requireNonNull(nodes.get(replica.nodeId()))
                                .zone())
                        .doesNotHaveDuplicates());
    }

    /** As after a rolling publication, on nodes with room for these percentages of the tables. */
    @ParameterizedTest
    @CsvSource({"75, 75, 75", "75, 75, 80", "75, 80, 75", "80, 75, 75"})
    void aSecondReplicaClosesTheRing(int first, int second, int third) {
        IntStream.of(first, second, third).forEach(percent -> add(1, TOTAL * percent / 100));
        assertSpeedUp(rest(publish(1), 2), 2, 2.8);
    }

    @Test
    void aMoveInSeveralStepsKeepsEachChunkInTwoZones() {
        for (String zone : List.of("a", "b", "a", "b")) {
            add(TOTAL * 52 / 100, zone);
        }
        AssignmentRecord present = publish(2);
        add(TOTAL * 52 / 100, "a");
        add(TOTAL * 52 / 100, "b");
        RebalancePlanner planner = new RebalancePlanner(CHUNKS, nodes, 2);
        for (Optional<AssignmentRecord> next = Optional.of(present);
                next.isPresent();
                next = planner.after(present, (_, _) -> true, true)) {
            present = next.get().withoutFormer();
            assertThat(present.shards())
                    .allSatisfy(shard -> assertThat(shard.replicas())
                            .map(replica -> Objects.requireNonNull(nodes.get(replica.nodeId()))
                                    .zone())
                            .contains("a", "b"));
        }
        assertSpeedUp(present, 2, 5.2);
    }

    @Test
    void aHolderOfUnknownSizeKeepsItsChunks() {
        add(3, AMPLE);
        AssignmentRecord before = publish(1);
        nodes.put("n01", new PlannedNode("n01", "127.0.0.1:1", "", 0, Standing.IN_USE));
        assertThat(new RebalancePlanner(CHUNKS, nodes, 1).after(before, (_, _) -> true, true))
                .isEmpty();
    }
}
