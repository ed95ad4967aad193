package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.ExecutionClientHeaders;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.GenesisFileWriter;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.settings.ByteSize;

/**
 * Parties build their next generation from their own tables, while blocks come and a client asks all the time. Nodes have no
 * room for two generations, so one takes the other's place replica by replica.
 */
class RenewalIT {
    private static final long SEED = 20261224;
    private static final int RENEW_BLOCKS = 8;
    /** A quarter of the window has to follow a block before the next generation is built from it. */
    private static final int SETTLED_AFTER = 16;

    /** A generation takes some 4 MiB on each node. */
    private static final ByteSize MEMORY = new ByteSize(6 << 20);

    private static final String SETTINGS = """
            windowEpochs: 64
            retiredGenerationGrace: 5s
            otherParty:
              coordinators: ["%s"]
            """.formatted(RunningCluster.OTHER_COORDINATOR);

    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void bothPartiesRenewByThemselves() throws IOException {
        System.out.println("seed " + SEED);
        ClusterPlan plan = new ClusterPlan(TestLauncher.path(), folder, 2, 2, MEMORY);
        try (RunningCluster cluster = RunningCluster.startInJvmBut(Set.of(), plan, SETTINGS, "");
                Anvil chain = Anvil.start(NpmPrograms.anvil(), folder.resolve("anvil"), cluster.freeEndpoint())) {
            LiveTraffic traffic = new LiveTraffic(chain, new Random(SEED), MainnetGenesis.balances());
            String rich = MainnetGenesis.balances().entrySet().stream()
                    .max(Map.Entry.comparingByValue())
                    .orElseThrow()
                    .getKey();
            Path genesis = folder.resolve("genesis.json");
            GenesisFileWriter.write(genesis);
            cluster.follow("ethereumNode", chain.url().toString());
            cluster.publish(renewing(MainnetGenesis.statePlan(chain.base(), genesis, RunningCluster.CHUNK_ROWS)));
            try (ExecutionClientHeaders headers = new ExecutionClientHeaders(chain.url(), Duration.ofSeconds(10));
                    MorphogenClient client = cluster.connect(headers, new SeenByParty())) {
                AtomicBoolean enough = new AtomicBoolean();
                CompletableFuture<Integer> asked =
                        CompletableFuture.supplyAsync(() -> askUntil(enough, client, chain, rich));
                Bytes32 first = client.newest().snapshot();
                mine(traffic, RENEW_BLOCKS + SETTLED_AFTER);
                awaitAnother(client, first);
                mine(traffic, 1);
                for (int party = 0; party < 2; party++) {
                    cluster.awaitHead(party, chain.head().number());
                    awaitBothReplicas(cluster, party);
                }
                namesABlockAndForgetsIt(cluster, chain.head().number() + 100);
                enough.set(true);
                assertThat(asked.join()).isPositive();
                cluster.awaitSameRows();
            }
        }
    }

    private static void namesABlockAndForgetsIt(RunningCluster cluster, long block) throws IOException {
        JsonNode named = cluster.admin(0, "renew", "--block=" + block);
        JsonNode forgotten = cluster.admin(0, "renew", "--undo");
        assertThat(named.get("blockNumber").asLong()).isEqualTo(block);
        assertThat(forgotten.get("blockNumber").asLong()).isZero();
    }

    /** Waits until the new generation has its second replica, which comes when the old one is gone. */
    private static void awaitBothReplicas(RunningCluster cluster, int party) {
        try (PartyAdminClient admin = new PartyAdminClient(cluster.party(party))) {
            await("both replicas at party " + party)
                    .until(() -> admin.status().getView().getServing().getShardsList().stream()
                            .allMatch(RenewalIT::hasBothReplicas));
        }
    }

    private static boolean hasBothReplicas(Shard shard) {
        return shard.getReplicasList().stream().filter(Replica::getReady).count() == 2;
    }

    private static SnapshotPlan renewing(SnapshotPlan plan) {
        return new SnapshotPlan(
                plan.block(), plan.state(), plan.tables(), plan.seed(), plan.load(), plan.chunkRows(), RENEW_BLOCKS);
    }

    private static void mine(LiveTraffic traffic, int blocks) {
        for (int i = 0; i < blocks; i++) {
            traffic.mine();
        }
    }

    private static void awaitAnother(MorphogenClient client, Bytes32 before) {
        await("another snapshot at both parties")
                .until(() -> !client.newest().snapshot().equals(before));
    }

    /** Asks again and again, and returns how often. All answers must come, with their proofs, and be right. */
    private static int askUntil(AtomicBoolean enough, MorphogenClient client, Anvil chain, String rich) {
        int rounds = 0;
        while (!enough.get()) {
            var account = client.account(Address.parse(rich));
            assertThat(account.balance())
                    .isEqualTo(chain.balance(rich, account.asOf().block().number()));
            rounds++;
            Pace.pause();
        }
        return rounds;
    }
}
