package org.morphogen.coordinator.admin.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.protocol.v1.SilentReplica;

class AdminReportsTest {
    private static final ClusterView VIEW = ClusterView.newBuilder()
            .addEarlier(stalled(3, "No blocks come from the execution client."))
            .addEarlier(stalled(2, "Nodes do not take the next block."))
            .addEarlier(stalled(1, ""))
            .build();

    @Test
    void administratorsReadWhyInFullWhereItIsKnown() {
        AdminReports.Status status = AdminReports.Status.of(PartyStatus.newBuilder()
                .setView(VIEW)
                .putStalled(2, "Block 7 is not taken in.")
                .build());

        assertThat(status.earlier().stream().map(AdminReports.EarlierLine::stalled))
                .containsExactly("No blocks come from the execution client.", "Block 7 is not taken in.", "");
    }

    @Test
    void aReplicaThatDoesNotAnswerIsNotReadyWhateverTheViewSays() {
        Shard shard = Shard.newBuilder()
                .setId(4)
                .addReplicas(Replica.newBuilder().setNodeId("n1").setReady(true))
                .addReplicas(Replica.newBuilder().setNodeId("n2").setReady(true))
                .build();
        SilentReplica silent = SilentReplica.newBuilder()
                .setShard(4)
                .setNodeId("n2")
                .setProblem("does not respond")
                .build();

        AdminReports.ShardLine line = AdminReports.Status.of(PartyStatus.newBuilder()
                        .setView(ClusterView.newBuilder()
                                .setServing(ServedGeneration.newBuilder().addShards(shard)))
                        .setCondition(PartyCondition.newBuilder().addSilent(silent))
                        .build())
                .shards()
                .getFirst();

        assertThat(line.ready()).isOne();
        assertThat(line.replicas().getLast())
                .isEqualTo(new AdminReports.ReplicaLine("n2", "", false, "does not respond"));
    }

    private static ServedGeneration stalled(long generation, String why) {
        return ServedGeneration.newBuilder()
                .setGeneration(generation)
                .setStalled(why)
                .build();
    }
}
