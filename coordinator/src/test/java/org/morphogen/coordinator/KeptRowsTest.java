package org.morphogen.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.upkeep.recovery.Loss;
import org.morphogen.coordinator.upkeep.recovery.Situation;
import org.morphogen.protocol.v1.PublishRequest;

/** Two nodes with memory for one generation keep its files until the next one serves. */
@Tag("slow")
class KeptRowsTest {
    private static final long CHUNK_BYTES = 1 << 20;

    @TempDir
    private Path folder;

    private TestParty party;
    private List<FakeNode> nodes;

    @BeforeEach
    void start() {
        party = new TestParty(folder);
        party.writeSnapshot("first", 1);
        party.writeSnapshot("second", 1000);
        party.startCoordinator("c1");
        nodes = party.startNodes("n1", "n2");
        party.publish("first");
        party.awaitView("c1", view -> TestParty.ready(view).size() == 2);
        nodes.forEach(node -> {
            node.kill();
            node.setChunkBytes(CHUNK_BYTES);
            node.setMemoryBytes(node.holds().getFirst().getChunksCount() * CHUNK_BYTES);
        });
    }

    @AfterEach
    void stop() {
        party.close();
    }

    @Test
    void aPauseDeletesNothingUntilTheReplacementServes() {
        pause();
        assertThat(nodes).allMatch(node -> node.setAside().equals(List.of(1L)));

        nodes.forEach(node -> node.setLoading(true));

        party.awaitView("c1", view -> view.getServing().getGeneration() == 2);
        await().until(() -> nodes.stream().allMatch(node -> node.setAside().isEmpty()));
    }

    @Test
    void theNextLeaderReturnsToRowsThatTurnUpDuringThePause() {
        Map<FakeNode, FakeNode.Disk> late = Maps.toMap(nodes, FakeNode::unmount);
        pause();
        party.killCoordinator("c1");
        nodes.forEach(FakeNode::kill);

        late.forEach(FakeNode::mount);
        nodes.forEach(node -> node.setLoading(true));
        nodes.forEach(FakeNode::start);
        party.startCoordinator("c1");

        party.awaitView(
                "c1",
                view -> view.getServing().getGeneration() == 1
                        && TestParty.ready(view).size() == 2);
        party.awaitGeneration(2, "FAILED");
    }

    @Test
    void rowsThatAreWholeAgainDoNotGiveWayToARecovery() {
        party.killCoordinator("c1");
        nodes.forEach(FakeNode::start);
        party.startCoordinator("c1");
        party.awaitView("c1", view -> TestParty.ready(view).size() == 2);

        publishWithPause(Situation.attemptFor(Loss.ROWS));

        party.awaitGeneration(2, "FAILED");
        assertThat(nodes).allMatch(node -> node.heldGenerations().equals(List.of(1L)));
    }

    /** Returns once the nodes load the next generation, which they never finish by themselves. */
    private void pause() {
        party.killCoordinator("c1");
        nodes.forEach(node -> {
            node.stopLoadingAt(2);
            node.start();
        });
        party.startCoordinator("c1");
        publishWithPause("");
        await().until(() ->
                nodes.stream().allMatch(node -> node.heldGenerations().equals(List.of(2L))));
    }

    private void publishWithPause(String attempt) {
        party.awaitNodes();
        PublishRequest request = PublishRequest.newBuilder()
                .setSnapshot("second")
                .setPause(true)
                .setAttempt(attempt)
                .build();
        await().ignoreExceptions()
                .until(() -> party.admin()
                        .askLeader(leader -> leader.publish(request).hasNext()));
    }
}
