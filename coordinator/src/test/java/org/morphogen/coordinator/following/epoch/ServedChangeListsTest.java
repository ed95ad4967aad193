package org.morphogen.coordinator.following.epoch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.TestParty;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.recording.CompressedBlock;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.GetChangeListRequest;
import org.morphogen.protocol.v1.ServedGeneration;

/** Every coordinator of a party serves the lists that its views state. The party keeps no archive, and replays a file. */
@Tag("slow")
class ServedChangeListsTest {
    private static final int WINDOW = 6;

    @TempDir
    Path folder;

    private final RandomChain chain = new RandomChain(1, 30, 40);
    private final Map<ByteString, byte[]> expected = new HashMap<>();
    private TestParty party;

    @BeforeEach
    void startParty() throws IOException {
        party = new TestParty(folder);
        party.replay(Files.createFile(folder.resolve("blocks.jsonl")), WINDOW);
        writeSnapshot("first");
        for (int block = 0; block < WINDOW; block++) {
            mine();
        }
        writeSnapshot("second");
        mine();
        party.startCoordinator("c1");
        party.awaitLeader();
        party.startCoordinator("c2");
        for (String node : List.of("n1", "n2")) {
            party.node(node).setMemoryBytes(64 << 20);
            party.startNode(node);
        }
        party.publish("first");
    }

    @AfterEach
    void stopParty() {
        party.close();
    }

    /** Only a new leader sees the blocks that were added to the file. */
    @Test
    void listsOutliveTheLeaderAndARestartOfAllCoordinators() throws IOException {
        ServedGeneration shown = awaitHead("c1").getServing();
        assertServes("c2", shown, WINDOW - 1);
        assertServesWindow("c2");

        mine();
        party.killCoordinator("c1");
        assertServesWindow("c2");

        mine();
        party.killCoordinator("c2");
        party.startCoordinator("c2");
        party.startCoordinator("c1");
        assertServesWindow("c1");
        assertServesWindow("c2");

        party.startCoordinator("c3");
        assertServesWindow("c3");
        ClusterView view = party.view("c3");
        assertThat(view.getServesBlocks() || view.hasSafeBlock() || view.hasBlobSchedule())
                .isFalse();
    }

    @Test
    void aNewGenerationStatesTheListOfItsFirstBlockToo() throws IOException {
        awaitHead("c1");

        party.publish("second");

        party.awaitView("c2", view -> view.getServing().getGeneration() == 2);
        assertServesWindow("c2");
    }

    private void writeSnapshot(String name) throws IOException {
        Path genesis =
                Files.writeString(folder.resolve(name + ".json"), chain.state().genesis());
        FollowedTables.snapshot(
                chain.head(),
                genesis,
                Files.createDirectories(party.snapshots()).resolve(name));
    }

    private void mine() throws IOException {
        PlainState before = chain.state();
        BlockChanges block = chain.next(5);
        Bytes32 hash = block.block().hash();
        expected.put(DeltaCodec.bytes(hash), before.listTo(chain.state(), hash).encode());
        byte[] line = new GZIPInputStream(
                        new ByteArrayInputStream(CompressedBlock.of(block).bytes()))
                .readAllBytes();
        Files.write(folder.resolve("blocks.jsonl"), line, StandardOpenOption.APPEND);
    }

    private ClusterView awaitHead(String coordinator) {
        return party.awaitView(
                coordinator,
                view -> view.getServing().getHead().getBlockNumber()
                        == chain.head().number());
    }

    private void assertServesWindow(String coordinator) throws IOException {
        ServedGeneration shown = awaitHead(coordinator).getServing();
        for (int epoch = 0; epoch < shown.getWindowCount(); epoch++) {
            assertServes(coordinator, shown, epoch);
        }
    }

    private void assertServes(String coordinator, ServedGeneration shown, int epoch) throws IOException {
        ByteString hash = shown.getWindow(epoch).getBlockHash();
        byte[] list = party.unpacked(
                coordinator,
                stub -> stub.getChangeList(
                        GetChangeListRequest.newBuilder().setBlockHash(hash).build()));
        assertThat(list).isEqualTo(expected.get(hash));
        assertThat(shown.getChangeListsList()).hasSameSizeAs(shown.getWindowList());
        assertThat(shown.getChangeLists(epoch)).isEqualTo(DeltaCodec.bytes(Keccak256.of(list)));
    }
}
