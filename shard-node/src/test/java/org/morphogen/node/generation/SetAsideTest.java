package org.morphogen.node.generation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.node.disk.DataDirectory;
import org.morphogen.node.fixture.Holder;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.server.cluster.ClusterId;

class SetAsideTest {
    private static final ClusterId OWN = new ClusterId("ab".repeat(16));
    private static final ClusterId OTHER = new ClusterId("cd".repeat(16));
    private static final long ROOMY = 1L << 40;

    @TempDir
    private Path folder;

    private final AtomicLong diskBytes = new AtomicLong(ROOMY);
    private Path data;
    private SyntheticSnapshot snapshot;
    private SnapshotServer server;
    private Holder node;

    @BeforeEach
    void setOneAside() {
        data = folder.resolve("node");
        snapshot = SyntheticSnapshot.make(folder.resolve("snapshot"), 4, new TableSpec("a", 32, 3, 640, 256));
        server = new SnapshotServer(snapshot.folder());
        start();
        node.generations().cluster().join(OWN);
        hold(1);
        setAside(1);
    }

    @AfterEach
    void stop() {
        node.close();
        server.close();
    }

    @Test
    void freesMemoryAndCountsTheFilesAsFree() {
        diskBytes.set(10 * snapshot.bytes());

        assertThat(node.budget().usedBytes()).isZero();
        assertThat(node.generations().numbers()).isEmpty();
        assertThat(node.generations().diskFreeBytes()).hasValue(10 * snapshot.bytes());
    }

    @Test
    void outlivesARepeatAPlainDropAndARestart() {
        setAside(1);
        node.generations().drop(1, 0, 1);
        restart();

        assertThat(node.generations().setAsideStatuses()).containsExactly(whole(1));
    }

    @Test
    void aCrashBeforeTheMoveLeavesTheGenerationHeld() throws IOException {
        node.close();
        Files.move(data.resolve("set-aside/0000000001"), data.resolve("generations/0000000001"));
        start();
        node.awaitComplete(1);
        assertThat(aside()).isEmpty();

        setAside(1);
        assertThat(aside()).containsExactly(1L);
    }

    @Test
    void listsWhatRelease080LeftByNumberAndReplacesIt() throws IOException {
        Files.delete(data.resolve("set-aside/0000000001/status.pb"));
        Files.createDirectories(data.resolve("set-aside.unfinished/0000000001"));
        restart();
        assertThat(data.resolve("set-aside.unfinished")).doesNotExist();

        hold(1);
        assertThat(node.generations().setAsideStatuses())
                .containsExactly(GenerationStatus.newBuilder().setGeneration(1).build());
        setAside(1);
        assertThat(node.generations().setAsideStatuses()).containsExactly(whole(1));
    }

    @Test
    void aHoldThatLacksMemoryChangesNothing() {
        hold(2);

        assertThatThrownBy(() -> node.generations().hold(1, snapshot.assignment(0, 1)))
                .hasMessageContaining("memory");
        assertThat(aside()).containsExactly(1L);
        assertThat(node.directory().generations()).containsExactly(2L);
    }

    @Test
    void takesBackNeitherAnotherSnapshotNorANewerAssignment() {
        SyntheticSnapshot other =
                SyntheticSnapshot.make(folder.resolve("other"), 5, new TableSpec("a", 32, 3, 640, 256));
        node.generations().hold(1, other.assignment(0, 1));
        node.generations().drop(1, 0, 1);
        node.generations().hold(1, snapshot.assignment(0, 1, 0, snapshot.chunkIds()));

        assertThat(aside()).containsExactly(1L);
    }

    @Test
    void discardsOnlyWhatIsAsideAndOnlyForItsLeader() {
        hold(2);
        node.generations().discard(2, 0, 2);
        assertThatThrownBy(() -> node.generations().discard(1, 0, 1)).hasMessageContaining("term");
        assertThatThrownBy(() -> node.generations().discard(2, 1, 1)).hasMessageContaining("party");
        assertThat(aside()).containsExactly(1L);

        node.generations().discard(2, 0, 1);
        assertThat(aside()).isEmpty();
        assertThat(data.resolve("set-aside")).doesNotExist();
        assertThat(node.directory().generations()).containsExactly(2L);
    }

    @Test
    void joinsAnotherClusterOnlyAfterLeavingWithAllRows() {
        assertThatThrownBy(() -> node.generations().cluster().join(OTHER)).hasMessageContaining("holds rows");
        node.close();
        try (DataDirectory directory = DataDirectory.open(data)) {
            assertThat(OwnCluster.leave(directory, OWN).orElseThrow().resolve("set-aside/0000000001/held.json"))
                    .exists();
        }
        start();

        node.generations().cluster().join(OTHER);
        assertThat(aside()).isEmpty();
    }

    @Test
    void aNewGenerationTakesOnlyTheRoomThatItLacks() {
        hold(2);
        setAside(2);
        diskBytes.set(3 * snapshot.bytes());

        hold(3);
        assertThat(aside()).containsExactly(2L);
    }

    @Test
    void aNearlyFullDiskCostsTheRowsOnlyIfOthersAreHeld() {
        diskBytes.set(3 * snapshot.bytes());
        node.generations().keepRoom();
        hold(2);
        assertThat(aside()).containsExactly(1L);

        node.generations().keepRoom();
        assertThat(aside()).isEmpty();
    }

    @Test
    void incompleteGenerationsGoFirstAndThenOlderOnes() {
        List<DiskRoom.Aside> all = List.of(
                new DiskRoom.Aside(whole(2), 10),
                new DiskRoom.Aside(whole(1), 10),
                new DiskRoom.Aside(whole(3).toBuilder().setChunksReady(1).build(), 10));

        assertThat(DiskRoom.toDelete(5, 5, all)).isEmpty();
        assertThat(DiskRoom.toDelete(5, 15, all)).containsExactly(3L);
        assertThat(DiskRoom.toDelete(5, 99, all)).containsExactly(3L, 1L, 2L);
    }

    @Test
    void aReplacementThatWasStillCatchingUpGoesBeforeNewerRows() {
        GenerationStatus.Builder newer = whole(1).toBuilder();
        newer.getHeadBuilder().setBlockNumber(whole(2).getHead().getBlockNumber() + 1);
        List<DiskRoom.Aside> all = List.of(new DiskRoom.Aside(newer.build(), 10), new DiskRoom.Aside(whole(2), 10));

        assertThat(DiskRoom.toDelete(5, 15, all)).containsExactly(2L);
    }

    @Test
    void leavesADiskAloneThatIsMountedLate() throws IOException {
        hold(2);
        Files.move(data.resolve("lock"), folder.resolve("hidden-lock"));
        Files.createFile(data.resolve("lock"));
        diskBytes.set(0);

        node.generations().keepRoom();
        assertThatThrownBy(() -> node.generations().discard(1, 0, 1)).hasMessageContaining("replaced");
        assertThatThrownBy(() -> setAside(2)).hasMessageContaining("replaced");
        assertThatThrownBy(() -> hold(1)).hasMessageContaining("replaced");
        assertThat(data.resolve("set-aside/0000000001/status.pb")).exists();
        assertThat(data.resolve("generations/0000000002/status.pb")).doesNotExist();
    }

    /** The node's memory has room for one generation, and only what is aside takes room on its disk. */
    private void start() {
        node = new Holder(
                data,
                snapshot.bytes(),
                _ -> diskBytes.get()
                        - snapshot.bytes()
                                * node.directory().setAsideGenerations().size());
    }

    private void restart() {
        node.close();
        start();
    }

    private void hold(long generation) {
        node.generations().hold(1, snapshot.assignment(0, generation, server.endpoint()));
        node.awaitComplete(generation);
    }

    private void setAside(long generation) {
        node.generations().setAside(1, 0, generation, _ -> whole(generation));
    }

    private List<Long> aside() {
        return node.generations().setAsideStatuses().stream()
                .map(GenerationStatus::getGeneration)
                .toList();
    }

    private GenerationStatus whole(long generation) {
        return GenerationStatus.newBuilder()
                .setGeneration(generation)
                .setSnapshotDigest(
                        DeltaCodec.bytes(snapshot.assignment(0, generation).snapshot()))
                .setHead(DeltaCodec.write(snapshot.base()))
                .setChunksWanted(9)
                .setChunksReady(9)
                .build();
    }
}
