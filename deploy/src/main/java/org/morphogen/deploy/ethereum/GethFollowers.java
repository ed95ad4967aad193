package org.morphogen.deploy.ethereum;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import org.morphogen.coordinator.building.SnapshotBlock;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.StatePlan;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.deploy.cluster.PartyAdminClient;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;

/** A geth, and one or two parties of real processes that follow it from its genesis. */
public final class GethFollowers implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String SNAPSHOT = "genesis";

    private final ClosingStack parts = new ClosingStack(_ -> {});
    private final LocalCluster cluster;
    private final Geth geth;
    private final Manifest manifest;

    /**
     * Returns once the parties serve the genesis.
     *
     * @param plan has one node for each party, and a new folder
     * @param settings further lines for the coordinators
     */
    public GethFollowers(Path program, ClusterPlan plan, GethGenesis genesis, int parties, String settings)
            throws IOException, InterruptedException {
        try {
            Path folder = plan.folder().resolve("geth");
            Path state = Geth.init(program, folder, genesis);
            cluster = parts.add(new LocalCluster(plan));
            geth = parts.add(Geth.start(program, folder, cluster.freeEndpoint(), "--cache=1024"));
            SnapshotPlan snapshot = SnapshotPlan.ofState(
                    new SnapshotBlock.FoundByNode(),
                    new StatePlan(TableInput.file(state), Optional.empty(), Optional.of(geth.url()), false));
            for (int number = 0; number < parties; number++) {
                LocalParty party = cluster.party(number);
                Files.writeString(
                        party.coordinatorSettings(),
                        "ethereumNode: " + geth.url() + "\n" + settings,
                        StandardOpenOption.APPEND);
                party.start();
                SnapshotBuilder.build(snapshot, party.snapshots().resolve(SNAPSHOT), BuildListener.SILENT);
            }
            for (int number = 0; number < parties; number++) {
                try (PartyAdminClient admin = new PartyAdminClient(cluster.party(number))) {
                    admin.awaitNodes(1, TIMEOUT);
                    admin.publish(SNAPSHOT, _ -> {});
                    admin.awaitAllReplicasReady(TIMEOUT);
                }
            }
            manifest = SnapshotDirectory.open(cluster.party(0).snapshots().resolve(SNAPSHOT))
                    .manifest();
        } catch (IOException | InterruptedException | RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    public LocalCluster cluster() {
        return cluster;
    }

    public Geth geth() {
        return geth;
    }

    public Manifest manifest() {
        return manifest;
    }

    @Override
    public void close() {
        parts.close();
    }
}
