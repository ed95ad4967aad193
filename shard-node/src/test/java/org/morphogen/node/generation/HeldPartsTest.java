package org.morphogen.node.generation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.engine.ScalarEngine;
import org.morphogen.node.fixture.FileParts;
import org.morphogen.node.fixture.QueryNode;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.node.query.QueryLimits;
import org.morphogen.snapshot.ChunkId;

/** Nodes that load the same chunks give each other what they have. */
@Tag("slow")
class HeldPartsTest {
    /** With rows of this size a part has 2 MiB. */
    private static final int ROW_BYTES = 2064;

    private static final int PARTS = 4;

    @TempDir
    private Path folder;

    private SyntheticSnapshot snapshot;
    private FileParts firstParts;
    private FileParts secondParts;
    private SnapshotServer firstCoordinator;
    private SnapshotServer secondCoordinator;
    private QueryNode a;
    private QueryNode b;

    @BeforeEach
    void start() {
        snapshot = SyntheticSnapshot.make(
                folder.resolve("snapshot"), 4, new TableSpec("t", ROW_BYTES, 1, PARTS * 1024, 8192));
        firstParts = new FileParts(snapshot.folder(), ROW_BYTES);
        secondParts = new FileParts(snapshot.folder(), ROW_BYTES);
        firstCoordinator = new SnapshotServer(snapshot.folder(), firstParts);
        secondCoordinator = new SnapshotServer(snapshot.folder(), secondParts);
        a = node("a");
        b = node("b");
    }

    @AfterEach
    void stop() {
        a.close();
        b.close();
        firstCoordinator.close();
        secondCoordinator.close();
    }

    @Test
    void nodesWithHalfOfEachChunkCompleteEachOther() {
        firstParts.misbehave((part, rows) -> requirePart(part < PARTS / 2, rows));
        secondParts.misbehave((part, rows) -> requirePart(part >= PARTS / 2, rows));

        hold(a, firstCoordinator, b, 0);
        hold(b, secondCoordinator, a, 1);

        awaitAllRows(a, "a");
        awaitAllRows(b, "b");
    }

    @Test
    void partsThatHaveComeCountBeforeTheChunkIsWhole() {
        CountDownLatch last = new CountDownLatch(1);
        firstParts.misbehave((part, rows) -> part < PARTS - 1 ? rows : after(last, rows));
        try {
            hold(a, firstCoordinator, b, 0);

            await().until(() -> a.holder().progress(1).bytesArrived() == snapshot.bytes() / PARTS * (PARTS - 1));
            assertThat(a.holder().progress(1).bytesReady()).isZero();
        } finally {
            last.countDown();
        }
        a.holder().awaitComplete(1);
        assertThat(a.holder().progress(1).bytesArrived()).isZero();
    }

    private static byte[] after(CountDownLatch latch, byte[] rows) {
        try {
            latch.await();
            return rows;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void aNodeGivesWhatItHasAfterARestart() {
        hold(b, firstCoordinator, a, 1);
        awaitAllRows(b, "b");
        b.close();
        b = node("b");
        b.holder().awaitComplete(1);
        firstParts.misbehave((part, rows) -> requirePart(false, rows));

        hold(a, firstCoordinator, b, 0);

        awaitAllRows(a, "a");
    }

    @Test
    void theNextPublicationBeginsWithWhatAFailedOneLeft() {
        hold(a, firstCoordinator, b, 0);
        a.holder().awaitComplete(1);
        a.holder().generations().dropFailed(1, 0, 1);
        firstParts.given().clear();

        a.holder().generations().hold(1, snapshot.assignment(0, 2, firstCoordinator.endpoint()));
        a.holder().awaitComplete(2);

        assertThat(firstParts.given()).isEmpty();
        assertThat(a.holder().directory().failed().path()).doesNotExist();
        assertThat(a.holder().directory().generation(1).path()).doesNotExist();
    }

    @Test
    void theNextPublicationOfAnotherSnapshotDeletesWhatAFailedOneLeft() {
        hold(a, firstCoordinator, b, 0);
        a.holder().awaitComplete(1);
        a.holder().generations().dropFailed(1, 0, 1);
        assertThat(a.holder().directory().failed().path()).exists();
        SyntheticSnapshot other =
                SyntheticSnapshot.make(folder.resolve("other"), 5, new TableSpec("t", 64, 1, 1024, 1024));

        try (SnapshotServer server = new SnapshotServer(other.folder())) {
            a.holder().generations().hold(1, other.assignment(0, 2, server.endpoint()));
            a.holder().awaitComplete(2);
        }

        assertThat(a.holder().directory().failed().path()).doesNotExist();
    }

    @Test
    void theOtherNodesAreKnownAfterARestart() {
        hold(a, firstCoordinator, b, 1);
        AssignedChunks before = a.holder().progress(1).assignment();
        a.close();
        a = node("a");

        assertThat(before.shards()).hasSize(1);
        assertThat(a.holder().progress(1).assignment()).isEqualTo(before);
    }

    private static byte[] requirePart(boolean has, byte[] rows) {
        if (!has) {
            throw FailureReason.UNAVAILABLE.because("This coordinator does not give this part.");
        }
        return rows;
    }

    private void hold(QueryNode node, SnapshotServer coordinator, QueryNode other, int place) {
        AssignedChunks alone = snapshot.assignment(0, 1, coordinator.endpoint());
        HeldShard shard = new HeldShard(alone.chunks(), List.of(other.endpoint().toString()), place);
        node.holder()
                .generations()
                .hold(
                        1,
                        new AssignedChunks(
                                alone.party(),
                                alone.generation(),
                                alone.snapshot(),
                                alone.base(),
                                alone.assignmentVersion(),
                                alone.chunks(),
                                alone.sources(),
                                List.of(shard)));
    }

    private void awaitAllRows(QueryNode node, String name) {
        node.holder().awaitComplete(1);
        for (ChunkId chunk : snapshot.chunkIds()) {
            Path file = node.holder().directory().generation(1).chunkFile(chunk);
            assertThat(Files.exists(file)).as("%s, %s", name, chunk).isTrue();
            assertThat(file).hasBinaryContent(snapshot.chunk(chunk));
        }
    }

    private QueryNode node(String name) {
        return new QueryNode(0, folder.resolve(name), new ScalarEngine(), new QueryLimits(64, 4096, 64));
    }
}
