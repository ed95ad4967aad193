package org.morphogen.node.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.node.fixture.Fault;
import org.morphogen.node.fixture.NodeClient;
import org.morphogen.protocol.v1.DiscardRequest;
import org.morphogen.protocol.v1.DropRequest;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.protocol.v1.RecoverRequest;

/** How a node gets rows that the coordinators cannot supply. */
class LostSnapshotTest {
    @TempDir
    private Path folder;

    private Pair pair;

    @BeforeEach
    void start() {
        pair = new Pair(folder, 7);
    }

    @AfterEach
    void stop() {
        pair.close();
    }

    @Test
    void asksForAReplicaUntilTheSnapshotIsBack() {
        holdWithChunks(Fault.REFUSE);
        pair.receiver().holder().awaitProblem(1, "refused");
        assertThat(pair.status().getWantsReplica()).isTrue();

        pair.server().misbehave(_ -> Fault.NONE);
        pair.receiver().holder().awaitComplete(1);
        assertThat(pair.status().getWantsReplica()).isFalse();
    }

    @Test
    void copiesFromTheDonorsThatTheLeaderNames() {
        holdWithChunks(Fault.REFUSE);
        await().until(() -> pair.status().getWantsReplica());
        pair.leader().blocks(3, pair.donorStore(), pair.receiverStore());

        pair.recover(RecoverRequest.newBuilder()
                .setTerm(pair.leader().term())
                .setGeneration(1)
                .addDonors(pair.donor().endpoint().toString()));
        pair.receiver().holder().awaitComplete(1);
        pair.receiver().holder().awaitNoProblem(1);
        assertThat(pair.status().getWantsReplica()).isFalse();
    }

    @Test
    void waitsForACoordinatorThatIsOnlyAway() {
        holdWithChunks(Fault.CUT);
        pair.receiver().holder().awaitProblem(1, "cut");

        assertThat(pair.status().getWantsReplica()).isFalse();
    }

    @Test
    void goesOnFromRowsThatWereSetAsideAtTheirOwnHead() {
        pair.holdSnapshot();
        pair.leader().blocks(3, pair.donorStore(), pair.receiverStore());
        GenerationStatus before = pair.status();
        long term = pair.leader().term();
        try (NodeClient client = new NodeClient(pair.receiver().endpoint())) {
            client.control()
                    .drop(DropRequest.newBuilder()
                            .setTerm(term)
                            .setGeneration(1)
                            .setSetAside(true)
                            .build());
            client.control()
                    .discard(DiscardRequest.newBuilder()
                            .setTerm(term)
                            .setGeneration(2)
                            .build());
            assertThat(client.status().getSetAsideList()).containsExactly(before);
            assertThat(client.status().getGenerationsList()).isEmpty();

            pair.server().misbehave(_ -> Fault.REFUSE);
            pair.hold(2, pair.snapshot().chunkIds());
            pair.receiver().holder().awaitComplete(1);
            assertThat(pair.status().getHead()).isEqualTo(before.getHead());
            assertThat(pair.status().getAssignmentVersion()).isEqualTo(2);
            assertThat(client.status().getSetAsideList()).isEmpty();
        }
    }

    private void holdWithChunks(Fault fault) {
        pair.server().misbehave(file -> file.endsWith(".rows") ? fault : Fault.NONE);
        pair.hold(1, pair.snapshot().chunkIds());
    }
}
