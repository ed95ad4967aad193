package org.morphogen.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.feed.Chains;
import org.morphogen.coordinator.feed.FakeEthereumNode;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.Shard;

/** A node runs and holds its chunks, but cannot write what new blocks change. */
class FullDiskTest {
    @TempDir
    private Path folder;

    private FakeEthereumNode ethereum;
    private TestParty party;

    @BeforeEach
    void startParty() throws IOException {
        ethereum = new FakeEthereumNode();
        ethereum.serve(Chains.branch('a', Chains.info('a', 0), 12));
        party = new TestParty(folder);
        party.follow(ethereum.url(), 64);
        party.healAfter(Duration.ofMillis(500));
        party.writeSnapshot("first", Chains.info('a', 10));
        party.startCoordinator("c1");
    }

    @AfterEach
    void stopParty() {
        party.close();
        ethereum.close();
    }

    @Test
    @Tag("slow")
    void othersGetWhatANodeHoldsThatTakesNoBlocks() {
        List<FakeNode> nodes = party.startNodes("n1", "n2", "n3", "n4");
        party.publish("first");
        party.awaitView("c1", view -> view.getServing().getHead().getBlockNumber() == 12);
        nodes.getFirst().epochControl().beforeApply(FakeEpochControl.refusal(FailureReason.STORAGE_FAILED));
        ethereum.serve(Chains.branch('a', Chains.info('a', 0), 14));

        List<Shard> shards = party.awaitView(
                        "c1",
                        view -> view.getServing().getHead().getBlockNumber() == 14
                                && view.getServing().getShardsList().stream().allMatch(FullDiskTest::isWhole))
                .getServing()
                .getShardsList();
        assertThat(shards)
                .flatExtracting(Shard::getReplicasList)
                .extracting(Replica::getNodeId)
                .doesNotContain("n1");
    }

    private static boolean isWhole(Shard shard) {
        return shard.getReplicasList().stream().allMatch(Replica::getReady) && shard.getReplicasCount() >= 2;
    }
}
