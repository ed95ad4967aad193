package org.morphogen.coordinator.cluster.leadership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.LossyProxy;
import org.morphogen.coordinator.cluster.membership.CoordinatorRegistration;
import org.morphogen.coordinator.cluster.membership.SelfRegistration;
import org.morphogen.fixture.TestZooKeeper;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.server.zookeeper.ZooKeeperConnection;
import org.morphogen.server.zookeeper.ZooKeeperSettings;

/** ZooKeeper carries out a request, but its answer is lost, and Curator repeats the request. */
class LostAnswersTest {
    private static final ClusterPaths PATHS = new ClusterPaths(1);
    /** A client takes an answer for lost after two thirds of this. */
    private static final Duration SESSION = Duration.ofSeconds(3);

    @TempDir
    private Path folder;

    private TestZooKeeper zooKeeper;
    private LossyProxy proxy;
    private CuratorFramework client;

    @BeforeEach
    void start() throws Exception {
        zooKeeper = new TestZooKeeper(folder);
        ZooKeeperSettings behind = zooKeeper.settings();
        proxy = new LossyProxy(behind.servers().getFirst());
        client = ZooKeeperConnection.open(
                new ZooKeeperSettings(List.of(proxy.endpoint()), SESSION, Optional.empty(), Optional.empty()));
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        proxy.close();
        zooKeeper.close();
    }

    @Test
    @Tag("slow")
    void aTransactionThatWasMadeCounts() throws Exception {
        FencedWriter writer = new FencedWriter(client, PATHS, new TermCounter(client, PATHS, "c1").raise(0));
        writer.commit(List.of(
                ZnodeWrite.create(PATHS.generation(1), new byte[] {1}),
                ZnodeWrite.create(PATHS.generation(2), new byte[] {2})));

        proxy.loseNextAnswer(OpCode.multi);
        writer.commit(List.of(
                ZnodeWrite.create(PATHS.serving(), new byte[] {3}),
                ZnodeWrite.update(PATHS.generation(1), new byte[] {4}),
                new ZnodeWrite.Delete(PATHS.generation(2))));

        assertThat(proxy.hasLost()).isTrue();
        assertThat(client.getData().forPath(PATHS.serving())).containsExactly(3);
        assertThat(client.getData().forPath(PATHS.generation(1))).containsExactly(4);
        assertThat(client.checkExists().forPath(PATHS.generation(2))).isNull();
    }

    @Test
    @Tag("slow")
    void aTermThatWasRaisedIsHeld() throws Exception {
        TermCounter terms = new TermCounter(client, PATHS, "c1");
        terms.raise(0);
        client.delete().forPath(PATHS.term());
        for (int type : new int[] {OpCode.create2, OpCode.setData}) {
            proxy.loseNextAnswer(type);
            LeaderTerm term = terms.raise(0);

            assertThat(proxy.hasLost()).isTrue();
            new FencedWriter(client, PATHS, term)
                    .commit(List.of(ZnodeWrite.create(PATHS.generation(type), new byte[0])));
        }
    }

    @Test
    @Tag("slow")
    void aCoordinatorIsPresentThatRegisteredUnheard() throws Exception {
        client.checkExists().creatingParentsIfNeeded().forPath(PATHS.coordinator("c1"));
        proxy.loseNextAnswer(OpCode.create2);
        try (SelfRegistration presence =
                new SelfRegistration(client, PATHS, new CoordinatorRegistration("c1", "127.0.0.1:1", "1.0", "", ""))) {
            presence.start();

            await().until(() -> proxy.hasLost() && client.checkExists().forPath(PATHS.coordinator("c1")) != null);
        }
    }
}
