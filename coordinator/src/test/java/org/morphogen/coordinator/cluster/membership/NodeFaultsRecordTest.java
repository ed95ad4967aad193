package org.morphogen.coordinator.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.morphogen.fixture.Seeds;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.Shard;

class NodeFaultsRecordTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final List<List<String>> RING = List.of(List.of("a", "b"), List.of("b", "c"), List.of("c", "a"));

    private static ClusterView view(Set<String> ready) {
        ClusterView.Builder view = ClusterView.newBuilder();
        for (List<String> replicas : RING) {
            Shard.Builder shard = view.getServingBuilder().addShardsBuilder();
            replicas.forEach(id -> shard.addReplicasBuilder().setNodeId(id).setReady(ready.contains(id)));
        }
        return view.build();
    }

    /** Nodes turn faulty, leave, return and are readmitted, and each step is another leader's, who reads the record. */
    @Test
    void aFaultyNodeIsShutOutOnceOthersCoverItAndUntilItIsReadmitted() {
        long seed = Seeds.seed();
        Random random = new Random(seed);
        NodeFaults faults = NodeFaults.NONE;
        Set<String> faulty = new HashSet<>();
        Set<String> out = new HashSet<>();
        Set<String> up = new HashSet<>(NODES);
        for (long now = NOW; now < NOW + 2000 * HOUR; now += HOUR) {
            String node = NODES.get(random.nextInt(NODES.size()));
            switch (random.nextInt(8)) {
                case 0 -> {
                    faulty.add(node);
                    faults = faults.withFailedSelfTests(node, now);
                }
                case 1, 2 -> {
                    faulty.remove(node);
                    out.remove(node);
                    faults = faults.withReadmitted(node, now);
                }
                case 3 -> up.remove(node);
                default -> up.add(node);
            }
            if (faulty.size() == 1 && NODES.stream().allMatch(id -> up.contains(id) || faulty.contains(id))) {
                out.addAll(faulty);
            }
            faults = faults.withRepairs(node, 0, 0, now).withCoveredShutOut(view(Set.copyOf(NODES)), up);
            faults = NodeFaults.CODEC.decode("faults", NodeFaults.CODEC.encode(faults));
            assertThat(faults.faulty()).as("seed %d", seed).isEqualTo(faulty);
            assertThat(faults.shutOut()).as("seed %d", seed).isEqualTo(out);
        }
    }

    @Test
    void aReplicaThatIsNotReadyCoversNothing() {
        NodeFaults faults = NodeFaults.NONE.withFailedSelfTests("a", NOW);
        assertThat(faults.withCoveredShutOut(view(Set.of("a", "b")), Set.copyOf(NODES))
                        .shutOut())
                .isEmpty();
    }

    @Test
    void threeRepairsWithinADayRecur() {
        NodeFaults faults = NodeFaults.NONE;
        for (long time : List.of(NOW, NOW, NOW + 1000, NOW + HOUR, NOW + HOUR)) {
            faults = faults.withRepairs("a", time, 0, time);
        }
        assertThat(faults.of("a").repairsRecur()).isFalse();

        long third = NOW + 2 * HOUR;
        faults = faults.withRepairs("a", third, 0, third);
        assertThat(faults.of("a").repairsRecur()).isTrue();
        assertThat(faults.faulty()).as("a disk's damage spoils no answer").isEmpty();
        assertThat(faults.withRepairs("a", third, 0, NOW + 24 * HOUR).of("a").repairsRecur())
                .isFalse();
        assertThat(faults.withRepairs("a", third, 0, NOW + 26 * HOUR)).isEqualTo(NodeFaults.NONE);
    }

    @Test
    void wrongRowsThatRecurMakeANodeFaultyUntilItIsReadmitted() {
        NodeFaults faults = NodeFaults.NONE;
        long last = NOW + 2 * HOUR;
        for (long time = NOW; time <= last; time += HOUR) {
            assertThat(faults.faulty()).isEmpty();
            faults = faults.withRepairs("a", time, time, time);
        }
        assertThat(faults.withRepairs("a", last, last, NOW + 100 * HOUR).faulty())
                .containsExactly("a");

        NodeFault readmitted = faults.withReadmitted("a", last - 1)
                .withRepairs("a", last, last, last)
                .of("a");
        assertThat(readmitted.faulty()).isFalse();
        assertThat(readmitted.repairs()).isEmpty();
    }
}
