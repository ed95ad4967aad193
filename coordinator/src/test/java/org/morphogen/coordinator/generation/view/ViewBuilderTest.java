package org.morphogen.coordinator.generation.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.morphogen.coordinator.cluster.placement.AssignmentRecord;
import org.morphogen.coordinator.cluster.placement.ConsecutiveChunks;
import org.morphogen.coordinator.cluster.placement.ReplicaRecord;
import org.morphogen.coordinator.cluster.placement.ShardRecord;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.Replica;

class ViewBuilderTest {
    /** Clients and coordinators of 0.8.0 use lanes and entry nodes only where the view states them. */
    @Test
    void statesLanesAndForwardingEvenOfANodeThatHasNotAnswered() {
        ShardRecord shard = new ShardRecord(
                0, List.of(new ReplicaRecord("n1", "127.0.0.1:1")), List.of(new ConsecutiveChunks("t", 0, 0, 1)));
        EpochBinding head = EpochBinding.getDefaultInstance();

        Replica replica = new ViewBuilder(Map.of(), (_, _) -> false)
                .served(Bytes32.ZERO, head, List.of(head), new AssignmentRecord(1, 1, List.of(shard)))
                .getShards(0)
                .getReplicas(0);

        assertThat(replica.getLanes()).isTrue();
        assertThat(replica.getForwards()).isTrue();
        assertThat(replica.getFolds()).isFalse();
    }
}
