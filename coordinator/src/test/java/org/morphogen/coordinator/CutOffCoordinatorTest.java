package org.morphogen.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.cluster.membership.CoordinatorLinks;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.server.zookeeper.ClusterPaths;

/** The short form of PartitionsIT, with a real ZooKeeper. */
@Tag("slow")
final class CutOffCoordinatorTest {
    @TempDir
    private Path folder;

    @Test
    void viewsNameTheCoordinatorsAndSayWhenZooKeeperIsAway() {
        try (TestParty party = new TestParty(folder)) {
            party.startCoordinator("c1");
            party.writeSnapshot("first", 1);
            party.startNodes("n1", "n2");
            party.publish("first");
            assertThat(party.awaitView("c1", ClusterView::hasServing).getCoordinatorsList())
                    .isEmpty();

            String second = party.startCoordinator("c2").endpoint().toString();
            party.awaitView("c1", view -> view.getCoordinatorsCount() == 2);
            party.killCoordinator("c1");
            party.awaitView("c2", view -> view.getCoordinatorsList().equals(List.of(second)));

            party.zooKeeper().stop();
            assertThat(party.awaitView("c2", ClusterView::getZookeeperAway).hasServing())
                    .isTrue();
            party.zooKeeper().start();
            party.awaitView("c2", view -> !view.getZookeeperAway());
        }
    }

    @Test
    void aLeaderWithoutNodesYieldsWhileAnotherReachesThem() throws Exception {
        try (TestParty party = new TestParty(folder);
                CuratorFramework other = party.zooKeeper().connect()) {
            party.noticeHangingNodes();
            Coordinator leader = party.startCoordinator("c1");
            party.writeSnapshot("first", 1);
            List<FakeNode> nodes = party.startNodes("n1", "n2");
            party.publish("first");
            String path = new ClusterPaths(party.settings("c1").party()).links() + "/c2";
            other.create()
                    .creatingParentsIfNeeded()
                    .forPath(
                            path,
                            CoordinatorLinks.CODEC.encode(new CoordinatorLinks(Set.of("n1", "n2"), Set.of(), true)));

            nodes.forEach(node -> node.setHanging(true));
            await().until(() -> leader.leadingTerm() == 0);
            PartyStatus cut = party.awaitStatus(
                    "c1",
                    status -> status.getCondition().getProblemsList().stream()
                            .anyMatch(problem -> problem.getKind() == Problem.Kind.LINK_CUT));
            assertThat(cut.getCondition().getProblemsList())
                    .extracting(Problem::getKind)
                    .doesNotContain(Problem.Kind.NODE_UNREACHABLE);

            other.delete().forPath(path);
            await().until(() -> leader.leadingTerm() > 0);
        }
    }
}
