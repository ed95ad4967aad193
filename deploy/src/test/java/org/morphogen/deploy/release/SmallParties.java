package org.morphogen.deploy.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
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

/** Starts two parties of real processes that serve the first block of a {@link SmallChain}. */
final class SmallParties {
    private SmallParties() {}

    static LocalCluster serve(SmallChain chain, Path launcher, Path folder) throws IOException {
        Path genesis = Files.writeString(folder.resolve("genesis.json"), chain.genesis());
        SnapshotPlan plan = SnapshotPlan.ofState(
                new SnapshotBlock.Given(chain.first()),
                new StatePlan(TableInput.file(genesis), Optional.empty(), Optional.empty(), true));
        LocalCluster cluster = new LocalCluster(new ClusterPlan(launcher, folder, 1, 1, new ByteSize(64 << 20)));
        try {
            cluster.launch();
            cluster.awaitNodes();
            for (int party = 0; party < 2; party++) {
                SnapshotBuilder.build(plan, cluster.party(party).snapshots().resolve("first"), BuildListener.SILENT);
                try (PartyAdminClient admin = new PartyAdminClient(cluster.party(party))) {
                    admin.publish("first", _ -> {});
                    admin.awaitAllReplicasReady(Waits.TIMEOUT);
                }
            }
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }
}
