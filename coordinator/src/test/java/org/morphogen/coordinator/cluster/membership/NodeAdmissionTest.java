package org.morphogen.coordinator.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Problem.Kind;
import org.morphogen.server.zookeeper.NodeRegistration;

final class NodeAdmissionTest {
    private static final NodeAdmission APPROVED =
            new NodeAdmission(Admission.APPROVED, Set.of("approved"), Set.of("holder"));

    @Test
    void everybodyGetsSomethingUnlessAskedOtherwise() {
        assertThat(NodeAdmission.OPEN.obstacle(node("new", ""))).isEmpty();
        assertThat(NodeAdmission.OPEN.obstacle(node("new", "CN=other"))).isEmpty();
    }

    @Test
    void newNodesWaitAndThoseThatHoldSomethingDoNot() {
        assertThat(APPROVED.obstacle(node("approved", ""))).isEmpty();
        assertThat(APPROVED.obstacle(node("holder", ""))).isEmpty();

        Problem waiting = APPROVED.obstacle(node("new", "")).orElseThrow();
        assertThat(waiting.getKind()).isEqualTo(Kind.NODE_UNAPPROVED);
        assertThat(waiting.getSubject()).isEqualTo("new");
        assertThat(waiting.getAdvice()).contains("morphogen admin approve new");
    }

    @Test
    void nobodyGetsSomethingWithTheCertificateOfAnother() {
        for (String id : Set.of("approved", "holder", "new")) {
            Problem problem = APPROVED.obstacle(node(id, "CN=other")).orElseThrow();
            assertThat(problem.getKind()).isEqualTo(Kind.NODE_MISNAMED);
            assertThat(problem.getDescription()).contains("it was issued to CN=other");
            assertThat(problem.getAdvice()).contains("node:" + id + "@HOST");
        }
    }

    @Test
    void onlyApprovedNodesAreNotHeardWithTheCertificateOfAnother() {
        assertThat(APPROVED.mustBeNamed("approved")).isTrue();
        assertThat(APPROVED.mustBeNamed("holder")).isFalse();
        assertThat(new NodeAdmission(Admission.ANY, Set.of("approved"), Set.of()).mustBeNamed("approved"))
                .isFalse();
    }

    private static NodeObservation node(String id, String otherName) {
        return new NodeObservation(
                new NodeRegistration(id, "127.0.0.1:1", 1),
                Optional.of(NodeStatus.getDefaultInstance()),
                0,
                "",
                otherName);
    }
}
