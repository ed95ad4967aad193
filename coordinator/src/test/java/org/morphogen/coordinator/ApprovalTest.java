package org.morphogen.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.morphogen.coordinator.TestParty.awaitThat;
import static org.morphogen.coordinator.TestParty.ready;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.cluster.membership.Admission;
import org.morphogen.protocol.v1.ApproveRequest;
import org.morphogen.protocol.v1.DrainRequest;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.NodesRequest;
import org.morphogen.protocol.v1.Problem.Kind;

/** A party whose administrator decides which nodes belong to it. */
final class ApprovalTest {
    @TempDir
    private Path folder;

    private TestParty party;

    @BeforeEach
    void openParty() {
        party = new TestParty(folder);
        party.healAfter(Duration.ofMillis(500));
        party.writeSnapshot("first", 1);
    }

    @AfterEach
    void stopParty() {
        party.close();
    }

    @Test
    @Tag("slow")
    void newNodesGetNothingUntilTheyAreApproved() {
        party.admit(Admission.APPROVED);
        party.startCoordinator("c1");
        party.startNodes("n1", "n2", "n3");
        assertThatThrownBy(() -> party.pastTimeouts(() -> party.publish("first")))
                .hasMessageContaining("Node n1 is new and is assigned no chunks until an administrator approves it")
                .hasMessageContaining("morphogen admin approve n2");

        approve("n1", false);
        assertThat(approve("n2", false)).containsExactly("n1", "n2");
        party.publish("first");
        assertThat(ready(party.awaitView("c1", view -> ready(view).size() == 2)))
                .containsExactly("n1", "n2");
        awaitState("n3", NodeInfo.State.WAITING);
        party.awaitStatus(
                "c1",
                status -> status.getCondition().getProblemsList().stream()
                        .anyMatch(one -> one.getKind() == Kind.NODE_UNAPPROVED
                                && one.getSubject().equals("n3")));

        // Nothing heals onto it, and then it replaces the node that is drained.
        drain("n2");
        awaitState("n2", NodeInfo.State.DRAINING);
        assertThatThrownBy(() -> approve("n2", true)).hasMessageContaining("morphogen admin drain n2");
        approve("n3", false);
        awaitState("n2", NodeInfo.State.DRAINED);
        assertThat(approve("n2", true)).containsExactly("n1", "n3");
        awaitState("n2", NodeInfo.State.WAITING);
        assertThatThrownBy(() -> approve("n9", false)).hasMessageContaining("no node 'n9'");
    }

    @Test
    void whoHoldsSomethingWhenApprovalsBeginIsApproved() {
        party.startCoordinator("c1");
        party.startNodes("n1", "n2");
        party.publish("first");
        assertThatThrownBy(() -> approve("n1", false))
                .hasMessageContaining("admission: the leader's settings have 'any'");

        party.killCoordinator("c1");
        party.admit(Admission.APPROVED);
        party.startCoordinator("c2");
        party.startNodes("n3");
        awaitState("n3", NodeInfo.State.WAITING);
        awaitThat("both to be approved", () -> Optional.of(approve("n1", false)).filter(List.of("n1", "n2")::equals));
        party.awaitView("c2", view -> ready(view).equals(List.of("n1", "n2")));
    }

    private List<String> approve(String node, boolean undo) {
        party.awaitLeader();
        return party.admin()
                .askLeader(stub -> stub.approve(ApproveRequest.newBuilder()
                        .setNodeId(node)
                        .setUndo(undo)
                        .build()))
                .getApprovedList();
    }

    private void drain(String node) {
        party.admin()
                .askLeader(stub ->
                        stub.drain(DrainRequest.newBuilder().setNodeId(node).build()));
    }

    private void awaitState(String node, NodeInfo.State state) {
        awaitThat(
                node + " " + state,
                () -> party.admin().ask(stub -> stub.nodes(NodesRequest.getDefaultInstance())).getNodesList().stream()
                        .filter(info -> info.getNodeId().equals(node) && info.getState() == state)
                        .findFirst());
    }
}
