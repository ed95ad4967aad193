package org.morphogen.deploy.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.coordinator.building.SnapshotBlock;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.StatePlan;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.PartyAdminClient;
import org.morphogen.fixture.Waits;
import org.morphogen.settings.ByteSize;
import org.morphogen.settings.SettingsFile;

/** The quick tier's test with real processes. For one cluster, making the start-up caches would not pay. */
@Tag("quick")
class LookupIT {
    private static final Path LAUNCHER = Path.of("..", "morphogen");

    @TempDir
    private Path folder;

    @Test
    void anAccountIsReadWithItsProofFromTwoParties() throws Exception {
        SmallChain chain = new SmallChain(0);
        Path genesis = Files.writeString(folder.resolve("genesis.json"), chain.genesis());
        SnapshotPlan plan = SnapshotPlan.ofState(
                new SnapshotBlock.Given(chain.first()),
                new StatePlan(TableInput.file(genesis), Optional.empty(), Optional.empty(), true));
        try (LocalCluster cluster = new LocalCluster(new ClusterPlan(LAUNCHER, folder, 1, 1, new ByteSize(64 << 20)))) {
            cluster.launch();
            cluster.awaitNodes();
            for (int party = 0; party < 2; party++) {
                SnapshotBuilder.build(plan, cluster.party(party).snapshots().resolve("first"), BuildListener.SILENT);
                try (PartyAdminClient admin = new PartyAdminClient(cluster.party(party))) {
                    admin.publish("first", _ -> {});
                    admin.awaitAllReplicasReady(Waits.TIMEOUT);
                }
            }

            ClientSettings settings = SettingsFile.load(cluster.clientSettings(), ClientSettings.class);
            try (MorphogenClient client = MorphogenClient.connect(settings, chain::stateRoot, (_, _, _) -> {})) {
                assertThat(client.account(Address.parse(SmallChain.CONTRACT)).balance())
                        .isEqualTo(BigInteger.TEN);
            }
        }
    }
}
