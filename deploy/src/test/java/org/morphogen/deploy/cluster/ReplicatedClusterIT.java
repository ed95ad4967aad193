package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.Found;
import org.morphogen.client.lookup.LookupOutcome;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.TablePlan;
import org.morphogen.coordinator.building.cuckoo.LoadFactor;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.table.MasterSeed;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.row.Account32;
import org.morphogen.row.BasicAccount;
import org.morphogen.snapshot.BlockInfo;

/** Two parties of two nodes each, with every chunk on both nodes. */
@Tag("sized")
class ReplicatedClusterIT {
    @Test
    void losesNoLookupWithANodeAndRefusesPartiesThatDisagree(@TempDir Path folder) throws IOException {
        try (RunningCluster cluster =
                RunningCluster.startInJvmBut(Set.of("node-0b", "node-1a"), folder, 2, 2, "", "")) {
            cluster.publishGenesis();
            cluster.awaitState(0, PartyCondition.State.SERVING);
            losesNoLookupWhenANodeIsKilled(cluster);
            movesOnWhenBothPartiesPublishTheSame(cluster, folder);
            refusesPartiesThatDisagree(cluster, folder);
        }
    }

    private static void losesNoLookupWhenANodeIsKilled(RunningCluster cluster) throws IOException {
        try (MorphogenClient client = cluster.connect()) {
            GenesisLookups lookups = new GenesisLookups(client, 200);
            AtomicBoolean enough = new AtomicBoolean();
            CompletableFuture<Integer> rounds = CompletableFuture.supplyAsync(() -> lookups.until(enough));
            cluster.killNode(0, 1);
            cluster.killNode(1, 0);
            cluster.awaitState(0, PartyCondition.State.DEGRADED);
            lookups.once();
            cluster.party(0).startNode(1);
            cluster.party(1).startNode(0);
            cluster.awaitAllReplicasReady(0);
            cluster.awaitAllReplicasReady(1);
            cluster.awaitState(0, PartyCondition.State.SERVING);
            enough.set(true);
            assertThat(rounds.join()).isPositive();
        }
    }

    private static void movesOnWhenBothPartiesPublishTheSame(RunningCluster cluster, Path folder) throws IOException {
        Address newcomer = Address.parse("0x00000000000000000000000000000000000000aa");
        try (MorphogenClient client = cluster.connect()) {
            Bytes32 before =
                    client.lookup(MainnetGenesis.TABLE, newcomer).asOf().snapshot();
            publishOneAccount(cluster, folder, 0, "one", "0x00000000000000000000000000000000000000aa,5");
            publishOneAccount(cluster, folder, 1, "one", "0x00000000000000000000000000000000000000aa,5");
            await().ignoreExceptionsInstanceOf(MorphogenException.class).untilAsserted(() -> {
                LookupOutcome lookup = client.lookup(MainnetGenesis.TABLE, newcomer);
                assertThat(lookup).isInstanceOf(Found.class);
                assertThat(lookup.asOf().snapshot()).isNotEqualTo(before);
            });
        }
    }

    private static void refusesPartiesThatDisagree(RunningCluster cluster, Path folder) throws IOException {
        publishOneAccount(cluster, folder, 0, "other", "0x00000000000000000000000000000000000000aa,6");
        try (MorphogenClient client = cluster.connect()) {
            Address account = Address.parse("0x00000000000000000000000000000000000000aa");
            assertThat(client.lookup(MainnetGenesis.TABLE, account))
                    .as("party 0 still answers what party 1 serves")
                    .isInstanceOfSatisfying(
                            Found.class,
                            found -> assertThat(((BasicAccount) found.value()).balance())
                                    .isEqualTo(BigInteger.valueOf(5)));
        }
        cluster.retireEarlier(0);
        assertThatThrownBy(() -> cluster.connect().close())
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(FailureReason.PARTIES_DISAGREE));
    }

    private static void publishOneAccount(RunningCluster cluster, Path folder, int party, String name, String line)
            throws IOException {
        Path csv = folder.resolve(name + ".csv");
        Files.writeString(csv, "address,balance\n" + line + "\n", StandardCharsets.UTF_8);
        BlockInfo block = MainnetGenesis.BLOCK;
        List<TablePlan> tables = List.of(TablePlan.of(MainnetGenesis.TABLE, new Account32(), csv));
        SnapshotPlan plan =
                new SnapshotPlan(block, tables, MasterSeed.of(block), LoadFactor.DEFAULT, OptionalInt.empty());
        SnapshotBuilder.build(plan, cluster.party(party).snapshots().resolve(name), BuildListener.SILENT);
        cluster.publish(party, name);
    }
}
