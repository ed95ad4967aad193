package org.morphogen.coordinator.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.TestParty;
import org.morphogen.coordinator.cluster.mirror.ZooKeeperMirror;
import org.morphogen.fixture.TestZooKeeper;
import org.morphogen.server.zookeeper.ClusterPaths;

@Tag("slow")
class ChangeHistoryTest {
    private static final int MAX_CHANGES = 10;
    private static final int MORE = 5;

    @TempDir
    Path folder;

    @Test
    void keepsTheNewest() throws Exception {
        ClusterPaths paths = new ClusterPaths(0);
        try (TestZooKeeper zooKeeper = new TestZooKeeper(folder);
                CuratorFramework client = zooKeeper.connect();
                ZooKeeperMirror mirror = new ZooKeeperMirror(client, paths);
                ChangeHistory history = new ChangeHistory(client, mirror, paths, MAX_CHANGES)) {
            mirror.start();
            for (int second = 0; second < MAX_CHANGES + MORE; second++) {
                history.put(change(second, ""));
            }
            history.put(change(MAX_CHANGES, "done"));
            history.remove(change(MAX_CHANGES + MORE - 1, ""));

            TestParty.awaitThat(
                    "all to be written",
                    () -> Optional.of(history.newest())
                            .filter(all -> all.size() == MAX_CHANGES - 1
                                    && all.get(MORE - 2).outcome().equals("done")));
            List<ChangeRecord> newest = history.newest();
            assertThat(newest.getFirst()).isEqualTo(change(MAX_CHANGES + MORE - 2, ""));
            assertThat(newest.getLast()).isEqualTo(change(MORE, ""));
        }
    }

    private static ChangeRecord change(int second, String outcome) {
        return new ChangeRecord(
                ChangeRecord.text(Instant.ofEpochSecond(second)), "1", "c1", "Drain", "", "me", "::1", outcome);
    }
}
