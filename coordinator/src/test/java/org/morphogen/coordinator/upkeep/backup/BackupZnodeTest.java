package org.morphogen.coordinator.upkeep.backup;

import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.cluster.mirror.ZooKeeperMirror;
import org.morphogen.fixture.TestZooKeeper;
import org.morphogen.server.zookeeper.ClusterPaths;

@Tag("slow")
class BackupZnodeTest {
    @Test
    void eachChangeBuildsOnTheLast(@TempDir Path folder) throws Exception {
        ClusterPaths paths = new ClusterPaths(0);
        BackupRecord.Made made = new BackupRecord.Made("party-0-block-7", "c1", 1);
        try (TestZooKeeper zooKeeper = new TestZooKeeper(folder);
                CuratorFramework client = zooKeeper.connect();
                ZooKeeperMirror mirror = new ZooKeeperMirror(client, paths)) {
            client.create().creatingParentsIfNeeded().forPath(paths.root());
            mirror.start();
            BackupZnode znode = new BackupZnode(client, mirror, paths.backups());

            znode.change(record -> record.withNewest(made, List.of()));
            znode.change(record -> record.withLacking("c2", true));

            await().until(znode::read, new BackupRecord(List.of(made), List.of("c2"))::equals);
        }
    }
}
