package org.morphogen.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.fixture.Waits;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.PublishProgress;
import org.morphogen.protocol.v1.PublishRequest;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.snapshot.SnapshotDirectory;

/** Nodes have room for some two and a half times the matrix, and each chunk has two replicas. */
@Tag("slow")
class RollingPublicationTest {
    /** Makes a matrix of 1.2 MiB; the four nodes have 4 MiB. */
    private static final int CHUNK_ROWS = 4096;

    @TempDir
    Path folder;

    private TestParty party;
    private List<FakeNode> nodes = List.of();

    @BeforeEach
    void start() {
        party = new TestParty(folder);
        party.keepSuperseded(Duration.ofSeconds(3));
        party.startCoordinator("c1");
        nodes = party.startNodes("n1", "n2", "n3", "n4");
        nodes.forEach(node -> node.setChunkBytes((long) CHUNK_ROWS * TestSnapshots.ROW_BYTES));
        TestSnapshots.write(party.snapshots(), "first", 1, CHUNK_ROWS);
        TestSnapshots.write(party.snapshots(), "second", 2, CHUNK_ROWS);
        party.publish("first");
    }

    @AfterEach
    void stop() {
        party.close();
    }

    @Test
    void theNewGenerationComesReplicaByReplica() {
        assertThatThrownBy(() -> party.pastTimeouts(() -> publish(false))).hasMessageContaining("--rolling");
        party.awaitView("c1", view -> isServed(view, 1, 2));
        AtomicBoolean enough = new AtomicBoolean();
        CompletableFuture<Integer> watching = CompletableFuture.supplyAsync(() -> watchUntil(enough));

        PublishProgress served = publish(true);

        // The old generation is over soon; then the new one gets its second replica, and nothing else stays.
        party.awaitView("c1", view -> isServed(view, served.getGeneration(), 2) && view.getEarlierCount() == 0);
        enough.set(true);
        assertThat(watching.join()).isPositive();
    }

    @Test
    void withRoomEnoughNothingIsGivenUp() {
        TestSnapshots.write(party.snapshots(), "small", 3);
        publish("small", true);

        // The old generation is answered beside it, with all of its replicas.
        party.awaitView("c1", view -> isServed(view, 2, 2));
        assertThat(party.view("c1").getEarlier(0).getShardsList()).allMatch(shard -> ready(shard) == 2);
    }

    /** One large node, or nodes with one replica of each chunk, have nothing to give up but everything. */
    @Test
    void withoutRoomForAReplicaThePartyPauses() {
        party.awaitView("c1", view -> isServed(view, 1, 2));
        AtomicBoolean enough = new AtomicBoolean();
        CompletableFuture<Integer> pauses = CompletableFuture.supplyAsync(() -> watchPause(enough));

        PublishProgress served = pause("second");

        party.awaitView("c1", view -> isServed(view, served.getGeneration(), 2) && view.getEarlierCount() == 0);
        enough.set(true);
        assertThat(pauses.join()).as("views that say why nothing is served").isPositive();
    }

    @Test
    void noChunkIsReadOfASnapshotThatHasNoRoom() throws IOException {
        SnapshotDirectory second = SnapshotDirectory.open(party.snapshots().resolve("second"));
        Path chunk =
                second.path(second.manifest().tables().getFirst().chunk(0, 0).file());
        Files.write(chunk, new byte[CHUNK_ROWS * TestSnapshots.ROW_BYTES]);

        assertThatThrownBy(() -> party.pastTimeouts(() -> publish(false))).hasMessageContaining("--rolling");
    }

    @Test
    void aPauseAppliesToThePublicationThatItJoins() {
        CompletableFuture<PublishProgress> waiting = party.publishInBackground("second");
        party.awaitGeneration(2, "STAGING");

        assertThat(pause("second").getGeneration()).isEqualTo(2);

        assertThat(waiting).succeedsWithin(Waits.TIMEOUT);
    }

    @Test
    void aPauseNeverBeginsForWhatHasNoRoomEvenAlone() {
        TestSnapshots.write(party.snapshots(), "big", 3, 8 * CHUNK_ROWS);
        party.awaitView("c1", view -> isServed(view, 1, 2));

        assertThatThrownBy(() -> party.pastTimeouts(() -> pause("big")))
                .hasMessageContaining("even if they dropped all");

        assertThat(isServed(party.view("c1"), 1, 2)).isTrue();
    }

    /** The nodes are told to hold the old rows again, which nobody has any more, so there is no room beside them. */
    @Test
    void nodesThatHaveLostEverythingLoadAnotherSnapshot() {
        nodes.forEach(node -> {
            node.kill();
            node.loseEverything();
            node.start();
        });

        PublishProgress served = pause("second");

        party.awaitView("c1", view -> isServed(view, served.getGeneration(), 2));
    }

    private PublishProgress pause(String snapshot) {
        return party.admin()
                .publish(
                        PublishRequest.newBuilder()
                                .setSnapshot(snapshot)
                                .setPause(true)
                                .build(),
                        _ -> {});
    }

    private int watchPause(AtomicBoolean enough) {
        int pauses = 0;
        while (!enough.get()) {
            ClusterView view = party.view("c1");
            assertThat(view.getPaused().isEmpty()).isEqualTo(view.hasServing());
            pauses += view.hasServing() ? 0 : 1;
        }
        return pauses;
    }

    private PublishProgress publish(boolean rolling) {
        return publish("second", rolling);
    }

    private PublishProgress publish(String snapshot, boolean rolling) {
        return party.admin()
                .publish(
                        PublishRequest.newBuilder()
                                .setSnapshot(snapshot)
                                .setRolling(rolling)
                                .build(),
                        _ -> {});
    }

    /** Reads views without a pause. Each must name a node that answers for every shard, whatever is served. */
    private int watchUntil(AtomicBoolean enough) {
        int views = 0;
        while (!enough.get()) {
            ClusterView view = party.view("c1");
            assertThat(view.getServing().getShardsList()).allMatch(shard -> ready(shard) >= 1);
            views++;
        }
        return views;
    }

    private static boolean isServed(ClusterView view, long generation, int replicas) {
        return view.getServing().getGeneration() == generation
                && view.getServing().getShardsList().stream().allMatch(shard -> ready(shard) >= replicas);
    }

    private static long ready(Shard shard) {
        return shard.getReplicasList().stream().filter(Replica::getReady).count();
    }
}
