package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.MorphogenClient;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.deploy.genesis.RecordedBlocks;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.Replica;

/** Nodes of a party leave and come back, while clients ask all the time. */
class HealingIT {
    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void aPartyHealsWithoutAFailedLookup() throws IOException {
        Path blocks = folder.resolve("blocks.jsonl");
        RecordedBlocks.write(blocks);
        String settings = "blockFile: %s\nhealAfter: 3s\nretiredGenerationGrace: 3s\n".formatted(blocks);
        try (RunningCluster cluster =
                RunningCluster.startInJvmBut(Set.of("node-0a"), folder, 4, 2, settings, "transferRate: 64MiB\n")) {
            cluster.publish(MainnetGenesis.plan(RecordedBlocks.BASE, RunningCluster.CHUNK_ROWS));
            cluster.awaitHead(0, RecordedBlocks.LAST);
            cluster.awaitHead(1, RecordedBlocks.LAST);
            try (MorphogenClient client = cluster.connect()) {
                AtomicBoolean enough = new AtomicBoolean();
                CompletableFuture<Integer> rounds = CompletableFuture.supplyAsync(() -> askUntil(enough, client));
                losesANodeForGood(cluster);
                drainsAnother(cluster);
                enough.set(true);
                assertThat(rounds.join()).isPositive();
            }
            // On a busy machine a healthy node can exceed healAfter too. Until it is back, the plan exits with 3.
            await("party 0 at rest")
                    .untilAsserted(() ->
                            assertThat(cluster.admin(0, "plan").get("steps")).isEmpty());
            cluster.awaitAllReplicasReady(0);
            cluster.awaitSameRows();
        }
    }

    /** Asks again and again, and returns how often. All answers must come and be right. */
    private static int askUntil(AtomicBoolean enough, MorphogenClient client) {
        int rounds = 0;
        while (!enough.get()) {
            try {
                RecordedAccounts.requireRight(client);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            rounds++;
            Pace.pause();
        }
        return rounds;
    }

    private static void losesANodeForGood(RunningCluster cluster) {
        Kill.node(cluster.party(0), 0);
        awaitNodes(cluster, node -> !node.equals(cluster.party(0).nodeId(0)));
        cluster.party(0).startNode(0);
        cluster.awaitAllReplicasReady(0);
        awaitNodes(
                cluster,
                List.of(
                        cluster.party(0).nodeId(0),
                        cluster.party(0).nodeId(1),
                        cluster.party(0).nodeId(2),
                        cluster.party(0).nodeId(3))::contains);
    }

    private static void drainsAnother(RunningCluster cluster) throws IOException {
        String node = cluster.party(0).nodeId(1);
        // The other nodes have room for what this one holds once the leader has seen that the lost one is back.
        await("room for what the node holds")
                .untilAsserted(() -> assertThat(cluster.admin(0, "plan", "--drain", node)
                                .get("problem")
                                .asText())
                        .isEmpty());
        cluster.admin(0, "drain", node);
        awaitNodes(cluster, other -> !other.equals(node));
        await("the node is empty")
                .untilAsserted(() -> assertThat(cluster.admin(0, "nodes"))
                        .anyMatch(info -> info.get("node").asText().equals(node)
                                && info.get("state").asText().equals("DRAINED")));
    }

    /** Waits until each shard has two replicas that answer, and all replicas are on such nodes. */
    private static void awaitNodes(RunningCluster cluster, Predicate<String> nodes) {
        try (PartyAdminClient admin = new PartyAdminClient(cluster.party(0))) {
            await("all shards on two nodes")
                    .ignoreExceptions()
                    .until(() -> isWhole(admin.status().getView(), nodes));
        }
    }

    private static boolean isWhole(ClusterView view, Predicate<String> nodes) {
        return view.getServing().getShardsList().stream().allMatch(shard -> {
            List<Replica> ready =
                    shard.getReplicasList().stream().filter(Replica::getReady).toList();
            return ready.size() >= 2
                    && shard.getReplicasList().stream().map(Replica::getNodeId).allMatch(nodes);
        });
    }
}
