package org.morphogen.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.cluster.mirror.ZooKeeperMirror;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.coordinator.generation.publication.PublishOptions;
import org.morphogen.coordinator.generation.publication.PublishStrategy;
import org.morphogen.server.zookeeper.ClusterPaths;

/** A leader is elected before its mirror is filled, so it sees no node although all are running. */
class UnfilledMirrorTest {
    private static final ClusterPaths PATHS = new ClusterPaths(0);

    @TempDir
    Path folder;

    private TestParty party;

    @BeforeEach
    void startParty() {
        party = new TestParty(folder);
        party.writeSnapshot("first", 1);
        party.startCoordinator("c1");
        party.startNodes("n1", "n2");
        party.publish("first");
        party.awaitView("c1", view -> TestParty.ready(view).size() == 2);
        party.killCoordinator("c1");
    }

    @AfterEach
    void stopParty() {
        party.close();
    }

    @Test
    void aLeaderThatKnowsNoNodeYetDoesNotMarkReplicasAsUnready() throws Exception {
        try (CuratorFramework client = party.zooKeeper().connect();
                ZooKeeperMirror mirror = new ZooKeeperMirror(client, PATHS)) {
            byte[] before = client.getData().forPath(PATHS.view());

            try (HandmadeLeader leader = HandmadeLeader.elect(party, client, mirror, () -> false)) {
                // The leader's loop answers this after its first round.
                leader.control()
                        .commands()
                        .publish(
                                new SnapshotLibrary(party.snapshots()).named("first"),
                                new PublishOptions(false, false, PublishStrategy.SIDE_BY_SIDE, ""));
            }

            assertThat(client.getData().forPath(PATHS.view())).isEqualTo(before);
        }
    }
}
