package org.morphogen.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.morphogen.coordinator.TestParty.ready;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.admin.cli.admin.AdminClient;
import org.morphogen.coordinator.cluster.membership.NodeFaults;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.ReadmitRequest;
import org.morphogen.server.zookeeper.ClusterPaths;

/** The leader counts the repairs of two nodes that hold everything. */
@Tag("slow")
class RecurringRepairsTest {
    @TempDir
    Path folder;

    private TestParty party;
    private List<FakeNode> nodes;

    @BeforeEach
    void startParty() {
        party = new TestParty(folder);
        party.startCoordinator("c1");
        party.writeSnapshot("first", 1);
        nodes = party.startNodes("n1", "n2");
        party.publish("first");
        party.awaitView("c1", view -> ready(view).size() == 2);
    }

    @AfterEach
    void stopParty() {
        party.close();
    }

    private void repair(FakeNode node, int hoursAgo, boolean hadWrongRows) {
        long time = Instant.now().minus(Duration.ofHours(hoursAgo)).toEpochMilli();
        node.stateRepairs(time, hadWrongRows ? time : 0);
        String path = new ClusterPaths(0).faults();
        try (CuratorFramework client = party.zooKeeper().connect()) {
            await().ignoreExceptions()
                    .until(() -> NodeFaults.CODEC
                            .decode(path, client.getData().forPath(path))
                            .of(node.nodeId())
                            .repairs()
                            .contains(time));
        }
    }

    private void awaitProblem(String coordinator, Problem.Kind kind, String node, String text) {
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(
                                party.status(coordinator).getCondition().getProblemsList())
                        .anyMatch(problem -> problem.getKind() == kind
                                && problem.getSubject().equals(node)
                                && problem.getDescription().contains(text)));
    }

    private void readmit(String node) {
        AdminClient admin = party.admin();
        var _ = admin.askLeader(
                stub -> stub.readmit(ReadmitRequest.newBuilder().setNodeId(node).build()));
    }

    @Test
    void aLostFolderIsTheThirdRepair() {
        repair(nodes.getFirst(), 2, false);
        repair(nodes.getFirst(), 1, false);
        nodes.getFirst().loseFolder();
        awaitProblem("c1", Problem.Kind.REPAIRS_RECUR, "n1", "3 times within a day");
        party.awaitView("c1", view -> ready(view).size() == 2);

        readmit("n1");
        party.awaitStatus(
                "c1",
                status -> status.getCondition().getProblemsList().stream()
                        .noneMatch(problem -> problem.getKind() == Problem.Kind.REPAIRS_RECUR));
    }

    /** A recovery ends with a publication, which would otherwise lack a node for the second replica. */
    @Test
    void aGenerationIsPublishedWithoutANodeThatIsShutOut() {
        for (int hoursAgo = 3; hoursAgo > 0; hoursAgo--) {
            repair(nodes.getFirst(), hoursAgo, true);
        }
        party.awaitView("c1", view -> ready(view).equals(List.of("n2")));

        party.writeSnapshot("second", 2);
        party.publish("second");

        party.awaitView(
                "c1",
                view -> view.getServing().getGeneration() == 2 && ready(view).equals(List.of("n2")));
    }

    @Test
    void theLastReplicaIsNotShutOutAndTheNextLeaderKnowsBoth() {
        for (FakeNode node : nodes) {
            for (int hoursAgo = 3; hoursAgo > 0; hoursAgo--) {
                repair(node, hoursAgo, true);
            }
        }
        party.startCoordinator("c2");
        party.killCoordinator("c1");
        awaitProblem("c2", Problem.Kind.NODE_SHUT_OUT, "n1", "It is shut out");
        awaitProblem("c2", Problem.Kind.NODE_SHUT_OUT, "n2", "It cannot be shut out");
        party.awaitView("c2", view -> ready(view).equals(List.of("n2")));

        readmit("n1");
        awaitProblem("c2", Problem.Kind.NODE_SHUT_OUT, "n2", "It is shut out");
        party.awaitView("c2", view -> ready(view).equals(List.of("n1")));
    }
}
