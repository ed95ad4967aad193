package org.morphogen.coordinator.cluster.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.cluster.leadership.TermRecord;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.TestZooKeeper;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.server.zookeeper.RecordCodec;

class ZooKeeperMirrorTest {
    private static final ClusterPaths PATHS = new ClusterPaths(0);
    private static final RecordCodec<TermRecord> TERM = new RecordCodec<>(TermRecord.class);

    @TempDir
    Path folder;

    /** The mirror is never started, so its own copy stays as old as a copy can be. */
    @Test
    void whoMustBeSureAsksZooKeeperItself() throws Exception {
        try (TestZooKeeper zooKeeper = new TestZooKeeper(folder);
                CuratorFramework client = zooKeeper.connect();
                ZooKeeperMirror mirror = new ZooKeeperMirror(client, PATHS)) {
            assertThat(mirror.askForChildren(PATHS.rounds(), TERM)).isEmpty();

            client.create()
                    .creatingParentsIfNeeded()
                    .forPath(
                            PATHS.round("a"), "{\"term\":7,\"coordinatorId\":\"c1\"}".getBytes(StandardCharsets.UTF_8));
            assertThat(mirror.children(PATHS.rounds(), TERM)).isEmpty();
            assertThat(mirror.askForChildren(PATHS.rounds(), TERM))
                    .hasEntrySatisfying("a", term -> assertThat(term.term()).isEqualTo(7));
        }
    }

    @Test
    void noAnswerIsNotTakenForNoRecords() {
        try (TestZooKeeper zooKeeper = new TestZooKeeper(folder)) {
            CuratorFramework client = zooKeeper.connect();
            client.close();
            try (ZooKeeperMirror mirror = new ZooKeeperMirror(client, PATHS)) {
                assertThat(catchThrowableOfType(
                                        MorphogenException.class, () -> mirror.askForChildren(PATHS.rounds(), TERM))
                                .reason())
                        .isEqualTo(FailureReason.UNAVAILABLE);
            }
        }
    }
}
