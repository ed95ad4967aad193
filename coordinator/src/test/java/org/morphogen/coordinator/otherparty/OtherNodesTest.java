package org.morphogen.coordinator.otherparty;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;

class OtherNodesTest {
    private static final ClusterView VIEW = ClusterView.newBuilder()
            .setServing(ServedGeneration.newBuilder()
                    .addShards(Shard.newBuilder()
                            .addReplicas(Replica.newBuilder().setEndpoint("a:1").setReady(true))
                            .addReplicas(Replica.newBuilder()
                                    .setEndpoint("behind-a-firewall:1")
                                    .setReady(true))))
            .build();

    private final Set<String> running = new HashSet<>(Set.of("a:1"));
    private final OtherNodes nodes = new OtherNodes(running::contains);

    @Test
    void aNodeThatFallsSilentIsNotReadyWhateverAStaleViewSays() {
        assertThat(readyAfterATurn()).containsExactly(true, true);
        running.clear();
        assertThat(readyAfterATurn()).containsExactly(false, true);
        running.add("a:1");
        assertThat(readyAfterATurn()).containsExactly(true, true);
    }

    private List<Boolean> readyAfterATurn() {
        nodes.tryNext(VIEW);
        nodes.tryNext(VIEW);
        return nodes.corrected(VIEW).getServing().getShards(0).getReplicasList().stream()
                .map(Replica::getReady)
                .toList();
    }
}
