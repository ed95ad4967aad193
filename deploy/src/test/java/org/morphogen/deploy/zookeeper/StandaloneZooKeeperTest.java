package org.morphogen.deploy.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.party.process.FreePorts;
import org.morphogen.transport.Endpoint;

class StandaloneZooKeeperTest {
    @TempDir
    private Path folder;

    /** A server that counts its transactions from 0 again overwrites its first log. */
    @Test
    void keepsAllRecordsThroughSeveralRestarts() throws Exception {
        try (FreePorts ports = new FreePorts()) {
            long last = 0;
            for (int run = 0; run < 3; run++) {
                Endpoint listen = ports.next();
                try (var _ = StandaloneZooKeeper.start(folder, listen, 2000);
                        CuratorFramework client =
                                CuratorFrameworkFactory.newClient(listen.toString(), new RetryOneTime(1))) {
                    client.start();
                    Stat made = new Stat();
                    client.create()
                            .storingStatIn(made)
                            .creatingParentsIfNeeded()
                            .forPath("/runs/" + run);

                    assertThat(made.getCzxid()).isGreaterThan(last);
                    assertThat(client.getChildren().forPath("/runs")).hasSize(run + 1);
                    last = made.getCzxid();
                }
            }
        }
    }
}
