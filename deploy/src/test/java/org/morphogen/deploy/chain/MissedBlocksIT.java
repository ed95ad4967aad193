package org.morphogen.deploy.chain;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.Kill;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.settings.ByteSize;

/**
 * Two parties of real processes miss more blocks than their execution client traces, and come to the head without a new
 * snapshot: one from its own archive, since its coordinator went on; the other one, which was down altogether, from
 * there.
 */
class MissedBlocksIT {
    private static final GeneratedChain.Plan BLOCK = new GeneratedChain.Plan(3, 1, 1);

    /** Twice this is more than the node traces. */
    private static final int AT_A_TIME = GeneratedChainServer.TRACEABLE_BLOCKS / 2 + 3;

    @TempDir
    private Path folder;

    private final GeneratedChain chain = new GeneratedChain(20261224, 2_000);

    @Test
    @Tag("long")
    void partiesCatchUpWithBlocksThatTheEthereumNodeTracesNoMore() throws Exception {
        ClusterPlan plan = new ClusterPlan(TestLauncher.path(), folder, 1, 1, new ByteSize(64 << 20));
        try (GeneratedChainServer ethereum = new GeneratedChainServer(chain);
                LocalCluster cluster = new LocalCluster(plan)) {
            LocalParty first = cluster.party(0);
            LocalParty second = cluster.party(1);
            configure(first, ethereum, "");
            configure(second, ethereum, """
                    otherParty:
                      coordinators: ["%1$s"]
                      blockArchives: ["%1$s"]
                    """.formatted(first.coordinator()));
            cluster.launch();
            Progress.publish(first, chain, 1);
            Progress.publish(second, chain, 1);
            growUntilTraced(ethereum, 3);
            awaitHeads(first, second, "before");

            Kill.node(first, 0);
            Kill.zooKeeper(first);
            Kill.node(second, 0);
            Kill.coordinator(second);
            Kill.zooKeeper(second);
            growUntilTraced(ethereum, AT_A_TIME);
            growUntilTraced(ethereum, AT_A_TIME);
            first.startZooKeeper();
            Kill.coordinator(first);
            first.startNode(0);
            first.startCoordinator();
            second.start();

            awaitHeads(first, second, "after");
        }
    }

    private static void configure(LocalParty party, GeneratedChainServer ethereum, String more) throws IOException {
        Files.writeString(
                party.coordinatorSettings(),
                "ethereumNode: " + ethereum.url() + "\n" + more,
                StandardOpenOption.APPEND);
    }

    private void growUntilTraced(GeneratedChainServer ethereum, int blocks) {
        for (int i = 0; i < blocks; i++) {
            chain.append(BLOCK);
        }
        await().until(() -> ethereum.traced() == chain.last().info().number());
    }

    private void awaitHeads(LocalParty first, LocalParty second, String what) {
        PartyStatus zero = Progress.awaitHead(first, chain.last(), what);
        Progress.assertSameChunks(zero, Progress.awaitHead(second, chain.last(), what), what);
    }
}
