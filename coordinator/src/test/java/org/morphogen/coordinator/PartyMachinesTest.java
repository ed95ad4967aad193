package org.morphogen.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.MachineInfo;
import org.morphogen.protocol.v1.MachineList;

class PartyMachinesTest {

    private static final MachineList TWO = MachineList.newBuilder()
            .addMachines(MachineInfo.getDefaultInstance())
            .addMachines(MachineInfo.getDefaultInstance())
            .addAllNodeIds(List.of("node-a", "node-b"))
            .setReplicas(2)
            .setPublished(true)
            .build();

    private final PartyMachines machines = new PartyMachines(1, true);
    private final List<Integer> ledWith = new ArrayList<>();

    @Test
    void aSupervisedCoordinatorWaitsForTheRoster() {
        machines.whenKnown(() -> ledWith.add(machines.replicas()));
        machines.learn(new byte[0]);
        assertThat(ledWith).isEmpty();
        machines.learn(TWO.toByteArray());
        machines.learn(TWO.toByteArray());
        assertThat(ledWith).containsExactly(2);
        assertThat(machines.nodeIds()).containsExactlyInAnyOrder("node-a", "node-b");
        assertThat(machines.hasPublished()).isTrue();
    }

    @Test
    void anEmptyOrMalformedZnodeChangesNothing() {
        machines.learn(TWO.toByteArray());
        machines.learn(new byte[0]);
        machines.learn(new byte[] {-1});
        assertThat(machines.replicas()).isEqualTo(2);
    }

    @Test
    void aClusterOfOnesOwnWaitsForNothing() {
        PartyMachines own = new PartyMachines(3, false);
        own.whenKnown(() -> ledWith.add(own.replicas()));
        assertThat(ledWith).containsExactly(3);
    }
}
