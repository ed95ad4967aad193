package org.morphogen.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.morphogen.coordinator.TestParty.awaitThat;
import static org.morphogen.coordinator.TestParty.ready;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.cluster.placement.SizedChunk;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.Waits;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.PublishProgress;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.StatusRequest;

/** Nodes die, hang, report problems or lose their data. */
@Tag("slow")
class NodeFaultsTest {
    @TempDir
    Path folder;

    private TestParty party;

    @BeforeEach
    void startParty() {
        party = new TestParty(folder);
        party.startCoordinator("c1");
        party.writeSnapshot("first", 1);
        party.writeSnapshot("second", 2);
    }

    @AfterEach
    void stopParty() {
        party.close();
    }

    @Test
    void aNodeThatDiesWhileLoadingAndComesBackHoldsUpButDoesNotFailThePublication() {
        List<FakeNode> nodes = party.startNodes("n1", "n2");
        nodes.get(1).setLoading(false);
        CompletableFuture<PublishProgress> publication = party.publishInBackground("first");
        awaitThat(
                "the hold",
                () -> Optional.of(nodes.get(1))
                        .filter(node -> node.heldGenerations().equals(List.of(1L))));

        nodes.get(1).kill();
        nodes.get(1).loseEverything();
        nodes.get(1).setLoading(true);
        party.startNode("n2");

        assertThat(publication).succeedsWithin(Waits.TIMEOUT);
        assertThat(nodes.get(1).holds()).hasSizeGreaterThan(1);
    }

    @Test
    void aNodeThatStaysDeadFailsThePublicationAndTheOldGenerationIsServedOn() {
        List<FakeNode> nodes = party.startNodes("n1", "n2");
        party.publish("first");
        nodes.get(1).setLoading(false);
        CompletableFuture<PublishProgress> publication = party.publishInBackground("second");
        awaitThat(
                "the hold",
                () -> Optional.of(nodes.get(1))
                        .filter(node -> node.heldGenerations().contains(2L)));

        nodes.get(1).kill();

        party.pastTimeouts(() -> assertThat(publication).failsWithin(Waits.TIMEOUT));
        party.awaitGeneration(2, "FAILED");
        assertThat(party.generations().get(1).getProblem()).contains("n2").contains("gone");
        awaitThat(
                "the drop",
                () -> Optional.of(nodes.getFirst())
                        .filter(node -> node.heldGenerations().equals(List.of(1L))));
        assertThat(nodes.getFirst().failedDrops())
                .as("whose chunks the next publication can use")
                .containsExactly(2L);
        assertThat(ready(party.awaitView("c1", view -> ready(view).equals(List.of("n1")))))
                .containsExactly("n1");
    }

    @Test
    void aHangingNodeFailsThePublicationThatNeedsIt() {
        restartToNoticeHangingNodes();
        List<FakeNode> nodes = party.startNodes("n1", "n2");
        nodes.get(1).setLoading(false);
        CompletableFuture<PublishProgress> publication = party.publishInBackground("first");
        awaitThat(
                "the hold",
                () -> Optional.of(nodes.get(1))
                        .filter(node -> node.heldGenerations().contains(1L)));

        nodes.get(1).setHanging(true);

        party.pastTimeouts(() -> assertThat(publication).failsWithin(Waits.TIMEOUT));
        party.awaitGeneration(1, "FAILED");
        assertThat(party.generations().getFirst().getProblem()).contains("n2").contains("does not answer");
    }

    @Test
    void aNodeThatHangsFromTheStartDelaysNothingElse() {
        restartToNoticeHangingNodes();
        FakeNode hanging = party.startNode("n3");
        hanging.setHanging(true);
        party.startNodes("n1", "n2");

        assertThat(party.publish("first").getPhase().name()).isEqualTo("SERVING");

        assertThat(ready(party.awaitView("c1", view -> ready(view).size() == 2)))
                .containsExactly("n1", "n2");
        assertThat(hanging.heldGenerations()).isEmpty();
    }

    @Test
    void aReportedProblemFailsThePublicationWithTheNodesOwnWords() {
        List<FakeNode> nodes = party.startNodes("n1", "n2");
        nodes.getFirst().setProblem("The disk /data is full; free 3 GiB.");

        MorphogenException failure =
                catchThrowableOfType(MorphogenException.class, () -> party.pastTimeouts(() -> party.publish("first")));

        assertThat(failure).isNotNull().hasMessageContaining("n1").hasMessageContaining("The disk /data is full");
        awaitThat(
                "the drop",
                () -> Optional.of(nodes.getFirst())
                        .filter(node -> node.heldGenerations().isEmpty()));
    }

    @Test
    void aNodeThatStandsStillFailsThePublicationThatNeedsIt() {
        party.awaitRowsFor(Duration.ofSeconds(1));
        party.killCoordinator("c1");
        party.startCoordinator("c2");
        party.startNodes("n1", "n2").get(1).setLoading(false);

        MorphogenException failure = catchThrowableOfType(MorphogenException.class, () -> party.publish("first"));

        assertThat(failure).isNotNull().hasMessageContaining("n2 has made no progress");
    }

    @Test
    void aNodeThatCannotLoadTheNextGenerationIsLeftOutOfIt() {
        List<FakeNode> nodes = party.startNodes("n1", "n2", "n3");
        party.publish("first");
        party.awaitView("c1", view -> ready(view).size() == 6);
        nodes.getFirst().setProblem("The disk /data is full; free 3 GiB.");

        PublishProgress published = party.pastTimeouts(() -> party.publishAgain("first"));

        assertThat(published.getGeneration()).isEqualTo(2);
        assertThat(ready(party.awaitView("c1", view -> view.getServing().getGeneration() == 2)))
                .containsExactly("n2", "n3");
    }

    @Test
    void otherNodesStandInForOneThatCannotLoad() {
        List<FakeNode> nodes = party.startNodes("n1", "n2", "n3", "n4");
        nodes.getFirst().setProblem("The disk /data is full; free 3 GiB.");

        party.pastTimeouts(() -> party.publish("first"));

        ClusterView view = party.awaitView("c1", now -> ready(now).size() == 6);
        assertThat(ready(view)).containsExactly("n2", "n2", "n3", "n3", "n4", "n4");
        assertThat(view.getServing().getShardsList())
                .allSatisfy(shard -> assertThat(shard.getReplicasList()).hasSizeGreaterThanOrEqualTo(2));
    }

    @Test
    void aNodeThatLacksAChunkOfOneShardIsReadyForItsOther() {
        List<SizedChunk> chunks = SizedChunk.of(party.writeSnapshot("third", 3).manifest());
        long roomBytes = chunks.stream().mapToLong(SizedChunk::bytes).sum() * 4 / 5;
        List<FakeNode> nodes = party.startNodes("n1", "n2", "n3");
        // Each node stands in two of three shards.
        nodes.forEach(node -> node.setDiskFreeBytes(roomBytes));
        party.publish("third");
        party.awaitView("c1", view -> ready(view).size() == 6);

        nodes.forEach(node -> node.loseChunk(chunks.getFirst().id()));

        ClusterView view = party.awaitView("c1", now -> ready(now).size() == 4);
        assertThat(view.getServing().getShardsList())
                .extracting(shard -> shard.getReplicasList().stream()
                        .filter(Replica::getReady)
                        .count())
                .containsExactlyInAnyOrder(0L, 2L, 2L);
        assertThat(status().getCondition().getProblems(0).getDescription()).contains("2 of 3 chunks ready");
    }

    @Test
    void nothingIsPlacedOnAFullDisk() {
        List<FakeNode> nodes = party.startNodes("n1", "n2", "n3");
        nodes.getFirst().setDiskFreeBytes(100);

        party.publish("first");

        assertThat(nodes.getFirst().holds()).isEmpty();
        nodes.get(1).setDiskFreeBytes(200);
        assertThat(catchThrowableOfType(
                        MorphogenException.class, () -> party.pastTimeouts(() -> party.publish("second"))))
                .hasMessageContaining("The disk of node n2 has room for 200 B only.");
    }

    @Test
    void memoryThatAServedGenerationIsStillBeingLoadedIntoIsNotGivenAway() {
        List<FakeNode> nodes = party.startNodes("n1", "n2");
        party.publish("first");
        // As after a restart with empty disks: nothing is in memory yet, but everything will be.
        nodes.forEach(node -> {
            node.setLoading(false);
            node.setPromisedBytes(FakeNode.MEMORY_BYTES);
        });
        party.awaitView("c1", view -> ready(view).isEmpty());

        MorphogenException failure =
                catchThrowableOfType(MorphogenException.class, () -> party.pastTimeouts(() -> party.publish("second")));

        assertThat(failure).isNotNull();
        assertThat(failure.reason()).isEqualTo(FailureReason.CAPACITY_LACKING);
    }

    @Test
    void aNodeThatRestartsEmptyGetsItsCommandsAgainAndIsReadyAgain() {
        List<FakeNode> nodes = party.startNodes("n1", "n2");
        party.publish("first");
        party.awaitView("c1", view -> ready(view).size() == 2);

        nodes.getFirst().kill();
        long withoutIt =
                party.awaitView("c1", view -> ready(view).equals(List.of("n2"))).getVersion();
        nodes.getFirst().loseEverything();
        party.startNode("n1");

        assertThat(party.awaitView("c1", view -> ready(view).size() == 2).getVersion())
                .isGreaterThan(withoutIt);
    }

    @Test
    void thePartyIsDownWhileAShardHasNoReadyReplica() {
        List<FakeNode> nodes = party.startNodes("n1", "n2");
        party.publish("first");
        party.awaitView("c1", view -> ready(view).size() == 2);
        assertThat(status().getCondition().getState()).isEqualTo(PartyCondition.State.SERVING);

        nodes.forEach(FakeNode::kill);

        party.awaitView("c1", view -> ready(view).isEmpty());
        assertThat(status().getCondition().getState()).isEqualTo(PartyCondition.State.DOWN);
    }

    @Test
    void aGenerationWithoutARecordStaysUntilAnAdministratorGivesItUp() {
        party.writeSnapshot("second", 2);
        List<FakeNode> nodes = party.startNodes("n1", "n2");
        party.publish("first");
        party.publish("second");
        FakeNode stray = nodes.getFirst();
        awaitThat(
                "the first to be dropped",
                () -> Optional.of(stray).filter(node -> node.heldGenerations().equals(List.of(2L))));

        // The number of an earlier generation, but with another snapshot than on record.
        stray.hold(1, party.writeSnapshot("other", 3), List.of());
        party.publishAgain("second");

        awaitThat(
                "the second to be dropped",
                () -> Optional.of(stray).filter(node -> node.heldGenerations().equals(List.of(1L, 3L))));
        assertThat(stray.drops()).containsExactly(1L, 2L);
    }

    private void restartToNoticeHangingNodes() {
        party.noticeHangingNodes();
        party.killCoordinator("c1");
        party.startCoordinator("c1");
    }

    private PartyStatus status() {
        return party.admin().ask(stub -> stub.status(StatusRequest.getDefaultInstance()));
    }
}
