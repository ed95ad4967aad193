package org.morphogen.coordinator.generation.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.TestSnapshots;
import org.morphogen.coordinator.cluster.placement.ReplicaRecord;
import org.morphogen.coordinator.cluster.placement.SizedChunk;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.coordinator.generation.records.EpochRecord;
import org.morphogen.coordinator.generation.records.GenerationRecord;
import org.morphogen.coordinator.generation.records.RebuiltRecords;
import org.morphogen.coordinator.generation.records.WindowRecord;
import org.morphogen.coordinator.generation.view.ViewBuilder;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.InventoryItem;
import org.morphogen.protocol.v1.NodeInventory;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.server.cluster.ClusterId;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.SnapshotDirectory;

class RecordRebuilderTest {
    private static final ClusterId CLUSTER = ClusterId.random();

    @TempDir
    Path folder;

    private SnapshotDirectory snapshot;
    private RecordRebuilder adoption;
    private List<ChunkId> low;
    private List<ChunkId> high;

    @BeforeEach
    void makeSnapshot() {
        snapshot = TestSnapshots.write(folder, "first", 1);
        adoption = new RecordRebuilder(new SnapshotLibrary(folder), 3);
        List<ChunkId> all =
                SizedChunk.of(snapshot.manifest()).stream().map(SizedChunk::id).toList();
        low = all.subList(0, all.size() / 2);
        high = all.subList(all.size() / 2, all.size());
    }

    @Test
    void nodesThatHoldTheSameChunksMakeAShard() {
        RebuiltRecords found = adoption.records(
                List.of(node("a", 4, low, 0, 5), node("b", 4, high, 0, 6), node("c", 4, low, 2, 6)), Optional.empty());

        assertThat(found.cluster()).isEqualTo(CLUSTER);
        assertThat(found.assignments()).hasSize(1);
        assertThat(found.assignments().getFirst().shards())
                .extracting(shard ->
                        shard.replicas().stream().map(ReplicaRecord::nodeId).toList())
                .containsExactly(List.of("a", "c"), List.of("b"));
        assertThat(found.assignments().getFirst().chunksOf("b")).isEqualTo(high);
        assertThat(found.serving().orElseThrow().generation()).isEqualTo(4);
        assertThat(found.served().snapshot()).isEqualTo("first");
    }

    @Test
    void rowsThatAreOnlySetAsideKeepTheirClusterAndAreKept() {
        NodeStatus.Builder node = NodeStatus.newBuilder().setClusterId(CLUSTER.hex());
        node.addSetAsideBuilder().setGeneration(4).setSnapshotDigest(DeltaCodec.bytes(snapshot.digest()));

        RebuiltRecords found = adoption.givenUp(ClusterId.random(), Map.of("a", node.build()), Optional.empty());

        assertThat(found.cluster()).isEqualTo(CLUSTER);
        assertThat(found.generations()).singleElement().matches(GenerationRecord::keepsFiles);
    }

    @Test
    @Tag("slow")
    void theHeadIsTheNewestEpochThatEveryShardCanAnswer() {
        RebuiltRecords found =
                adoption.records(List.of(node("a", 1, low, 0, 5), node("b", 1, high, 0, 6)), Optional.empty());

        assertThat(found.serving().orElseThrow().window())
                .extracting(EpochRecord::epoch)
                .as("as many as the window has")
                .containsExactly(3L, 4L, 5L);
    }

    @Test
    void aNodeThatDoesNotAnswerKeepsThePlaceThatTheLastViewGaveIt() {
        RebuiltRecords before =
                adoption.records(List.of(node("a", 1, low, 0, 5), node("b", 1, high, 0, 5)), Optional.empty());
        ClusterView view = ClusterView.newBuilder()
                .setClusterId(CLUSTER.hex())
                .setServing(new ViewBuilder(Map.of(), (_, _) -> false)
                        .served(
                                snapshot.digest(),
                                before.served().base().binding(),
                                List.of(before.served().base().binding()),
                                before.assignments().getFirst()))
                .build();

        RebuiltRecords found =
                adoption.records(List.of(node("b", 1, high, 0, 5), node("c", 1, low, 0, 5)), Optional.of(view));

        assertThat(found.assignments().getFirst().chunksOf("a")).isEqualTo(low);
    }

    @Test
    void whatIsNotWholeIsNotAdopted() {
        assertThatThrownBy(() -> adoption.records(List.of(node("a", 1, low, 0, 5)), Optional.empty()))
                .hasMessageContaining("[a] do not hold a whole generation");
        assertThatThrownBy(() ->
                        adoption.records(List.of(node("a", 1, low, 0, 2), node("b", 1, high, 4, 5)), Optional.empty()))
                .as("no epoch in common")
                .hasMessageContaining("whole generation");
        assertThatThrownBy(() -> adoption.records(List.of(), Optional.empty()))
                .hasMessageContaining("whole generation");
    }

    @Test
    void theGenerationAtTheNewestBlockIsServedAndOlderOnesAreStillAnswered() {
        NodeHoldings both = new NodeHoldings(
                "a",
                "127.0.0.1:1",
                NodeInventory.newBuilder()
                        .setClusterId(CLUSTER.hex())
                        .addGenerations(item(2, all(), 0, 4))
                        .addGenerations(item(3, all(), 0, 4))
                        .addGenerations(item(5, all(), 0, 1))
                        .build());

        RebuiltRecords found = adoption.records(List.of(both), Optional.empty());

        assertThat(found.serving().orElseThrow().generation()).isEqualTo(3);
        assertThat(found.windows()).extracting(WindowRecord::generation).containsExactly(2L);
        assertThat(found.generations()).extracting(GenerationRecord::generation).containsExactly(2L, 3L);
    }

    private List<ChunkId> all() {
        return SizedChunk.of(snapshot.manifest()).stream().map(SizedChunk::id).toList();
    }

    private NodeHoldings node(String id, long generation, List<ChunkId> chunks, int oldest, int head) {
        return new NodeHoldings(
                id,
                "127.0.0.1:1",
                NodeInventory.newBuilder()
                        .setClusterId(CLUSTER.hex())
                        .addGenerations(item(generation, chunks, oldest, head))
                        .build());
    }

    private InventoryItem item(long generation, List<ChunkId> chunks, int oldest, int head) {
        InventoryItem.Builder item = InventoryItem.newBuilder()
                .setGeneration(generation)
                .setSnapshotDigest(ByteString.copyFrom(snapshot.digest().bytes()))
                .setBaseEpoch(DeltaCodec.write(epoch(0)))
                .setAssignmentVersion(1);
        chunks.forEach(chunk -> item.addChunks(DeltaCodec.write(chunk)));
        IntStream.rangeClosed(oldest, head).forEach(number -> item.addWindow(DeltaCodec.write(epoch(number))));
        return item.build();
    }

    private static Epoch epoch(int number) {
        Bytes32 hash = Bytes32.parse("%064x".formatted(number + 1));
        return Epoch.base(number, hash, new BlockInfo(number, hash, hash));
    }
}
