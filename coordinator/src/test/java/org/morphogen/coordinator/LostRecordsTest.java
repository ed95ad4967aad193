package org.morphogen.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.morphogen.coordinator.TestParty.awaitThat;
import static org.morphogen.coordinator.TestParty.ready;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.admin.cli.admin.AdminRun;
import org.morphogen.coordinator.cluster.membership.ClusterRecord;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AbandonRequest;
import org.morphogen.protocol.v1.AdoptRequest;
import org.morphogen.protocol.v1.AdoptResponse;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.NodesRequest;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.server.cluster.ClusterId;
import org.morphogen.server.zookeeper.ClusterPaths;

/** ZooKeeper returns without data, with data of the day before, or with the data of another cluster. */
@Tag("slow")
class LostRecordsTest {
    @TempDir
    Path folder;

    private TestParty party;
    private List<FakeNode> nodes;

    @BeforeEach
    void startParty() {
        party = new TestParty(folder);
        party.writeSnapshot("first", 1);
        party.writeSnapshot("second", 2);
        party.startCoordinator("c1");
        nodes = party.startNodes("n1", "n2");
        party.publish("first");
        party.awaitView("c1", view -> ready(view).size() == 2);
    }

    @AfterEach
    void stopParty() {
        party.close();
    }

    @Test
    void anEmptyZooKeeperCostsNoRowsAndIsWrittenAnew() {
        ClusterView before = party.view("c1");

        restartZooKeeper(party.zooKeeper()::loseEverything, this::assertCommandsTellOfTheLossWithoutNodes);

        awaitRefusalWithNodes();
        assertNothingIsLost(before, 1);
        assertCommandsTellWhatNodesHold();
        assertWholeAgain(before, adopt(""));
        assertThat(admin("generations").exit()).isZero();
    }

    private void assertCommandsTellOfTheLossWithoutNodes() {
        AdminRun status = admin("status");
        assertThat(status.exit()).isEqualTo(4);
        assertThat(status.out())
                .contains("state        DOWN\n")
                .contains("ZooKeeper is empty, but this party last served generation 1, at block 1.")
                .contains("start all nodes and then run 'morphogen admin adopt'")
                .contains("0/2    n1 (is not registered), n2 (is not registered)");

        AdminRun generations = admin("generations");
        assertThat(generations.exit()).isEqualTo(3);
        assertThat(generations.out())
                .containsPattern("(?m)^1 +UNRECORDED +- +[0-9a-f]{12} +1 .*no running node holds it");
        assertThat(generations.err()).contains("RECORDS_LOST").contains("ZooKeeper is empty");

        AdminRun listed = admin("nodes");
        assertThat(listed.exit()).isEqualTo(3);
        assertThat(listed.out())
                .containsPattern("(?m)^n1 .* GONE .* 0/9 +not registered in ZooKeeper; start it again$");
        assertThat(listed.err()).contains("RECORDS_LOST").contains("morphogen admin adopt");
    }

    private void assertCommandsTellWhatNodesHold() {
        AdminRun generations = admin("generations", "--output", "json");
        assertThat(generations.exit()).isEqualTo(3);
        assertThat(generations.out()).contains("\"UNRECORDED\"").contains("Held by n1, n2.");
        AdminRun listed = admin("nodes");
        assertThat(listed.exit()).isEqualTo(3);
        assertThat(listed.out())
                .containsPattern("(?m)^n1 .* READY .* 9/9 +holds generation 1, of which ZooKeeper has no");
    }

    private AdminRun admin(String... arguments) {
        return AdminRun.of(
                Stream.concat(Stream.of("--coordinator", party.endpoint("c1").toString()), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    @Test
    void processesThatKeepRunningFindItToo() {
        ClusterView before = party.view("c1");

        party.zooKeeper().stop();
        party.zooKeeper().loseEverything();
        party.zooKeeper().start();

        awaitRefusalWithNodes();
        assertNothingIsLost(before, 1);
        assertWholeAgain(before, adopt(""));
    }

    @Test
    void recordsOfAnEarlierDayAreNotFollowed() {
        restartZooKeeper(() -> party.zooKeeper().save(folder.resolve("yesterday")));
        party.publish("second");
        awaitThat(
                "the first to be dropped",
                () -> Optional.of(nodes)
                        .filter(all -> all.stream()
                                .allMatch(node -> node.heldGenerations().equals(List.of(2L)))));
        ClusterView before = party.awaitView("c1", view -> ready(view).size() == 2 && view.getEarlierCount() == 0);

        // Without nodes a leader that trusted the records would replace the view by an older one.
        restartZooKeeper(() -> party.zooKeeper().restore(folder.resolve("yesterday")), this::awaitRefusal);

        awaitRefusalWithNodes();
        assertNothingIsLost(before, 2);
        assertWholeAgain(before, adopt(""));
        assertThat(party.publishAgain("second").getGeneration()).isEqualTo(3);
    }

    @Test
    void recordsOfAnotherClusterAreReplacedOnlyWhenTheyAreNamed() {
        ClusterView before = party.view("c1");
        ClusterId own = new ClusterId(before.getClusterId());
        ClusterId other = ClusterId.random();

        party.killCoordinator("c1");
        setClusterOfRecords(other);
        party.startCoordinator("c1");

        awaitRefusalWithNodes();
        assertNothingIsLost(before, 1);
        assertThatThrownBy(() -> adopt(""))
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(FailureReason.REQUEST_INVALID))
                .hasMessageContaining("--replace " + other);
        assertThat(adopt(other.hex()).getClusterId()).isEqualTo(own.hex());
        party.awaitView(
                "c1",
                view -> view.getVersion() > before.getVersion() && ready(view).size() == 2);
    }

    private void setClusterOfRecords(ClusterId cluster) {
        try (CuratorFramework client = party.zooKeeper().connect()) {
            client.setData()
                    .forPath(
                            new ClusterPaths(0).cluster(),
                            ClusterRecord.CODEC.encode(new ClusterRecord(cluster.hex(), 0)));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** The publication has to be started again. An administrator abandons what nodes hold of the first attempt. */
    @Test
    void aGenerationThatWasBeingPublishedStaysWithoutARecord() {
        ClusterView before = party.view("c1");
        nodes.getFirst().hold(2, party.writeSnapshot("other", 3), List.of());

        restartZooKeeper(party.zooKeeper()::loseEverything);

        awaitRefusalWithNodes();
        adopt("");
        party.awaitView(
                "c1",
                view -> view.getVersion() > before.getVersion() && ready(view).size() == 2);
        assertThat(problems()).containsExactly(Problem.Kind.GENERATION_UNRECORDED);
        party.awaitLeader();
        awaitThat("the drop", () -> {
            party.admin()
                    .askLeader(stub -> stub.abandon(
                            AbandonRequest.newBuilder().setGeneration(2).build()));
            return Optional.of(nodes.getFirst())
                    .filter(node -> node.heldGenerations().equals(List.of(1L)));
        });
        assertThat(party.publish("second").getGeneration()).isEqualTo(3);
    }

    @Test
    void adoptAsksForTheNodesWhenNoneAnswers() {
        nodes.forEach(FakeNode::kill);

        await().untilAsserted(() -> assertThatThrownBy(() -> adopt("")).hasMessageContaining("Start all nodes"));
    }

    @Test
    void aStrayNodeOfAnotherClusterIsLeftAlone() {
        FakeNode stray = party.node("n3");
        stray.hold(7, party.writeSnapshot("other", 3), List.of());
        stray.belongTo(ClusterId.random());
        stray.start();

        assertThat(party.publish("second").getPhase().name()).isEqualTo("SERVING");

        assertThat(stray.drops()).isEmpty();
        assertThat(stray.holds()).isEmpty();
        assertThat(stray.heldGenerations()).containsExactly(7L);
        assertThat(problems()).containsExactly(Problem.Kind.NODE_OF_OTHER_CLUSTER);
        assertThatThrownBy(() -> adopt("")).hasMessageContaining("nothing to adopt");
    }

    /**
     * Stops all processes of the party, runs {@code meanwhile} while ZooKeeper is stopped, and starts everything again.
     */
    private void restartZooKeeper(Runnable meanwhile) {
        restartZooKeeper(meanwhile, () -> {});
    }

    /** Does the same, and runs {@code withoutNodes} when a coordinator leads and no node is running yet. */
    private void restartZooKeeper(Runnable meanwhile, Runnable withoutNodes) {
        party.killCoordinator("c1");
        nodes.forEach(FakeNode::kill);
        party.zooKeeper().stop();
        meanwhile.run();
        party.zooKeeper().start();
        party.startCoordinator("c1");
        party.awaitLeader();
        withoutNodes.run();
        nodes.forEach(FakeNode::start);
    }

    /** Waits until the leader changes nothing although it has heard what both nodes hold. */
    private void awaitRefusalWithNodes() {
        awaitThat(
                "both nodes",
                () -> Optional.of(party.admin().ask(stub -> stub.nodes(NodesRequest.getDefaultInstance())))
                        .filter(known -> known.getNodesList().stream()
                                        .filter(node -> node.getState() == NodeInfo.State.READY)
                                        .count()
                                == 2));
        awaitRefusal();
    }

    private void awaitRefusal() {
        awaitThat("a leader that changes nothing", () -> {
            try {
                party.admin()
                        .askLeader(stub -> stub.abandon(
                                AbandonRequest.newBuilder().setGeneration(77).build()));
                return Optional.empty();
            } catch (MorphogenException e) {
                return Optional.of(e).filter(failure -> failure.reason() == FailureReason.RECORDS_LOST);
            }
        });
    }

    private void assertNothingIsLost(ClusterView before, long generation) {
        assertThat(nodes).allSatisfy(node -> assertThat(node.heldGenerations()).containsExactly(generation));
        assertThat(party.view("c1")).isEqualTo(before);
        assertThat(problems()).contains(Problem.Kind.RECORDS_LOST);
    }

    private List<Problem.Kind> problems() {
        return party.status("c1").getCondition().getProblemsList().stream()
                .map(Problem::getKind)
                .toList();
    }

    private AdoptResponse adopt(String replaceable) {
        return party.admin()
                .askLeader(stub -> stub.adopt(
                        AdoptRequest.newBuilder().setReplaceCluster(replaceable).build()));
    }

    private void assertWholeAgain(ClusterView before, AdoptResponse adopted) {
        assertThat(adopted.getClusterId()).isEqualTo(before.getClusterId());
        ClusterView after = party.awaitView("c1", view -> view.getVersion() > before.getVersion());
        assertThat(after.getServing().getSnapshotDigest())
                .isEqualTo(before.getServing().getSnapshotDigest());
        assertThat(after.getServing().getWindowList())
                .isEqualTo(before.getServing().getWindowList());
        assertThat(after.getServing().getGeneration())
                .isEqualTo(before.getServing().getGeneration());
        party.awaitView("c1", view -> ready(view).size() == 2);
        assertThat(problems()).isEmpty();
    }
}
