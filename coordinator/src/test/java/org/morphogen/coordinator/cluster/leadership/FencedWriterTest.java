package org.morphogen.coordinator.cluster.leadership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.file.Path;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.TestZooKeeper;
import org.morphogen.server.zookeeper.ClusterPaths;

class FencedWriterTest {
    private static final ClusterPaths PATHS = new ClusterPaths(1);

    @TempDir
    Path folder;

    private TestZooKeeper zooKeeper;
    private CuratorFramework client;

    @BeforeEach
    void startZooKeeper() {
        zooKeeper = new TestZooKeeper(folder);
        client = zooKeeper.connect();
    }

    @AfterEach
    void stopZooKeeper() {
        client.close();
        zooKeeper.close();
    }

    @Test
    void aLeaderWhoseTermIsOverCannotWrite() throws Exception {
        LeaderTerm old = new TermCounter(client, PATHS, "c1").raise(0);
        FencedWriter writer = new FencedWriter(client, PATHS, old);
        writer.commit(List.of(ZnodeWrite.create(PATHS.serving(), new byte[] {1})));

        LeaderTerm next = new TermCounter(client, PATHS, "c2").raise(0);
        LeadershipLostException lost = catchThrowableOfType(
                LeadershipLostException.class,
                () -> writer.commit(List.of(ZnodeWrite.update(PATHS.serving(), new byte[] {2}))));

        assertThat(lost.failure().reason()).isEqualTo(FailureReason.STALE_TERM);
        assertThat(client.getData().forPath(PATHS.serving())).containsExactly(1);
        new FencedWriter(client, PATHS, next).commit(List.of(ZnodeWrite.update(PATHS.serving(), new byte[] {3})));
        assertThat(client.getData().forPath(PATHS.serving())).containsExactly(3);
    }

    @Test
    void aTransactionIsMadeWholeOrNotAtAll() throws Exception {
        FencedWriter writer = new FencedWriter(client, PATHS, new TermCounter(client, PATHS, "c1").raise(0));

        LeadershipLostException lost = catchThrowableOfType(
                LeadershipLostException.class,
                () -> writer.commit(List.of(
                        ZnodeWrite.create(PATHS.serving(), new byte[] {1}),
                        ZnodeWrite.update(PATHS.generation(9), new byte[] {1}))));

        assertThat(lost.failure().reason()).isEqualTo(FailureReason.UNAVAILABLE);
        assertThat(client.checkExists().forPath(PATHS.serving())).isNull();
    }

    @Test
    void aChangeTooLargeForZooKeeperIsRefusedBeforeItEndsTheConnection() throws Exception {
        FencedWriter writer = new FencedWriter(client, PATHS, new TermCounter(client, PATHS, "c1").raise(0));

        MorphogenException refused = catchThrowableOfType(
                MorphogenException.class,
                () -> writer.commit(
                        List.of(ZnodeWrite.create(PATHS.assignment(1), new byte[FencedWriter.MAX_BYTES + 1]))));

        assertThat(refused.reason()).isEqualTo(FailureReason.REQUEST_TOO_LARGE);
        assertThat(refused).hasMessageContaining(PATHS.assignment(1));
        int most = FencedWriter.MAX_BYTES - PATHS.assignment(1).length();
        writer.commit(List.of(ZnodeWrite.create(PATHS.assignment(1), new byte[most])));
        assertThat(client.getData().forPath(PATHS.assignment(1))).hasSize(most);
    }

    @Test
    void termsGrowAlsoAboveOnesThatOnlyNodesHaveSeen() {
        TermCounter terms = new TermCounter(client, PATHS, "c1");

        assertThat(terms.raise(0).number()).isEqualTo(1);
        assertThat(terms.raise(0).number()).isEqualTo(2);
        assertThat(terms.raise(100).number()).isEqualTo(101);
        assertThat(terms.raise(5).number()).isEqualTo(102);
    }
}
