package org.morphogen.coordinator.health.condition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Stopwatch;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.FakeNode;
import org.morphogen.coordinator.TestParty;
import org.morphogen.coordinator.feed.Chains;
import org.morphogen.coordinator.feed.FakeEthereumNode;
import org.morphogen.protocol.v1.AbandonRequest;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.PartyCondition.State;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Problem.Kind;
import org.morphogen.server.zookeeper.ClusterPaths;

/** Stops and disturbs parts of a serving party, and checks the status that it then reports. */
class PartyConditionTest {
    @TempDir
    Path folder;

    private TestParty party;
    private List<FakeNode> nodes;

    @BeforeEach
    void startParty() {
        party = new TestParty(folder);
        party.writeSnapshot("first", 5);
        party.startCoordinator("c1");
        nodes = party.startNodes("n1", "n2");
        party.publish("first");
        awaitState("c1", State.SERVING);
    }

    @AfterEach
    void stopParty() {
        party.close();
    }

    @Test
    @Tag("slow")
    void withoutZooKeeperNoLeaderIsNamed() {
        party.zooKeeper().stop();

        PartyStatus status = awaitProblem("c1", Kind.ZOOKEEPER_AWAY);

        assertThat(status.getCondition().getState()).isEqualTo(State.DEGRADED);
        assertThat(status.getLeaderId()).isEmpty();
        Problem away = status.getCondition().getProblems(0);
        assertThat(awaitProblem("c1", Kind.ZOOKEEPER_AWAY).getCondition().getProblems(0))
                .as("since the same moment")
                .isEqualTo(away);
        assertThatThrownBy(() -> party.admin().askLeader(stub -> stub.abandon(AbandonRequest.getDefaultInstance())))
                .hasMessageContaining("cannot reach its ZooKeeper");
        party.zooKeeper().start();
        awaitState("c1", State.SERVING);
    }

    @Test
    @Tag("slow")
    void rowsThatAreGoneAreSeenThoughTheViewCannotBeRenewed() {
        party.zooKeeper().stop();
        awaitProblem("c1", Kind.ZOOKEEPER_AWAY);

        nodes.forEach(FakeNode::loseEverything);

        PartyCondition condition = awaitProblem("c1", Kind.SHARD_DOWN).getCondition();
        assertThat(TestParty.ready(party.view("c1")))
                .as("the view says otherwise")
                .hasSize(2);
        assertThat(condition.getState()).isEqualTo(State.DOWN);
        assertThat(condition.getProblems(0).getDescription())
                .contains("lookups fail: n1 has 0 of 9 chunks ready, n2 has 0 of 9 chunks ready");
        // Stopping the party without ZooKeeper would wait for it in vain.
        party.zooKeeper().start();
    }

    @Test
    void aCoordinatorThatIsThereAndDoesNotLeadIsNotCalledLeader() throws Exception {
        party.killCoordinator("c1");
        try (CuratorFramework client = party.zooKeeper().connect();
                LeaderLatch other = new LeaderLatch(client, new ClusterPaths(0).leader(), "other")) {
            other.start();
            other.await();
            party.startCoordinator("c1");
            party.startCoordinator("c2");

            assertThat(awaitProblem("c1", Kind.NO_LEADER).getLeaderId()).isEmpty();
            assertThat(awaitProblem("c2", Kind.NO_LEADER).getLeaderId())
                    .as("c1 led last")
                    .isEmpty();
        }
        awaitState("c1", State.SERVING);
    }

    @Test
    void aReplicaLessThanAskedForIsNamed() {
        nodes.getLast().kill();

        PartyCondition condition = awaitProblem("c1", Kind.NODE_MISSING).getCondition();

        assertThat(condition.getState()).isEqualTo(State.DEGRADED);
        assertThat(condition.getProblemsList().stream().map(Problem::getSubject))
                .containsExactly("shard 0", "n2");
        assertThat(condition.getProblems(0).getDescription())
                .isEqualTo("1 of 2 replicas of shard 0 answer: n2 is not registered.");
        party.startNode("n2");
        awaitState("c1", State.SERVING);
    }

    @Test
    @Tag("slow")
    void aNodeThatHangsOrHasFailedIsNamed() {
        party.noticeHangingNodes();
        party.killCoordinator("c1");
        party.startCoordinator("c1");
        awaitState("c1", State.SERVING);

        nodes.getFirst().setHanging(true);
        assertThat(awaitProblem("c1", Kind.NODE_UNREACHABLE).getCondition().getState())
                .isEqualTo(State.DEGRADED);
        nodes.getFirst().setHanging(false);
        awaitState("c1", State.SERVING);

        nodes.getFirst().setState("DEGRADED");
        nodes.getFirst().setProblem("GPU 0 fell off the bus.");

        Problem problem = awaitProblem("c1", Kind.NODE_DEGRADED)
                .getCondition()
                .getProblemsList()
                .getLast();
        assertThat(problem.getSubject()).isEqualTo("n1");
        assertThat(problem.getDescription()).contains("GPU 0 fell off the bus.");
    }

    @Test
    @Tag("slow")
    void blocksThatStandStillAreSeen() throws Exception {
        party.close();
        try (FakeEthereumNode ethereum = new FakeEthereumNode()) {
            ethereum.serve(Chains.branch('a', Chains.info('a', 0), 9));
            party = new TestParty(folder.resolve("following"));
            party.follow(ethereum.url(), 16);
            party.writeSnapshot("elsewhere", 5);
            party.startCoordinator("c1");
            party.startNodes("n1", "n2");
            party.publish("elsewhere");

            PartyCondition condition = awaitProblem("c1", Kind.HEAD_STALLED).getCondition();

            assertThat(condition.getState()).isEqualTo(State.DEGRADED);
            assertThat(condition.getProblems(0).getDescription())
                    .startsWith("This party's head is block 5, and no newer blocks are being applied.")
                    .contains("is not on the chain");
        }
    }

    @Test
    @Tag("long")
    void anExecutionClientThatHangsIsSeen() throws Exception {
        party.close();
        CountDownLatch thawed = new CountDownLatch(1);
        try (FakeEthereumNode ethereum = new FakeEthereumNode()) {
            ethereum.serve(Chains.branch('a', Chains.info('a', 0), 12));
            party = new TestParty(folder.resolve("following"));
            party.follow(ethereum.url(), 16);
            party.writeSnapshot("first", Chains.info('a', 10));
            party.startCoordinator("c1");
            party.startNodes("n1", "n2");
            party.publish("first");
            awaitState("c1", State.SERVING);

            ethereum.fail(Collections.nCopies(100, (FakeEthereumNode.Fault) _ -> thawed.await())
                    .toArray(FakeEthereumNode.Fault[]::new));
            Stopwatch time = Stopwatch.createStarted();

            assertThat(awaitProblem("c1", Kind.HEAD_STALLED).getCondition().getProblemsList())
                    .extracting(Problem::getCode)
                    .contains("NO_BLOCKS");
            System.out.println("A frozen execution client is reported after " + time);
        } finally {
            thawed.countDown();
        }
    }

    private void awaitState(String coordinator, State state) {
        party.awaitStatus(coordinator, status -> status.getCondition().getState() == state);
    }

    private PartyStatus awaitProblem(String coordinator, Kind kind) {
        return party.awaitStatus(
                coordinator,
                status -> status.getCondition().getProblemsList().stream().anyMatch(one -> one.getKind() == kind));
    }
}
