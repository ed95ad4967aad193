package org.morphogen.party.machines;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.morphogen.party.notify.PartyHealth;
import org.morphogen.protocol.v1.MachineInfo;
import org.morphogen.protocol.v1.MachineList;

class AbsencesTest {

    private static final PartyHealth WELL = new PartyHealth(false, new TreeSet<>(), Map.of());
    private static final PartyHealth SHORT =
            new PartyHealth(false, new TreeSet<>(Set.of("REPLICAS_MISSING", "DISK_FILLING")), Map.of());

    private static final MachineList UP = machines(MachineInfo.State.UP);

    private long nanos;
    private final Absences absences = new Absences(() -> nanos, true);

    @Test
    void aPartyOfOneReportsItsTroublesFromItsStart() {
        assertThat(new Absences(() -> nanos, false).apply(SHORT, UP)).isEqualTo(SHORT);
    }

    @Test
    void anAbsenceIsOneReasonUntilTheMachineHasHadTimeToLoad() {
        assertThat(absences.apply(SHORT, machines(MachineInfo.State.AWAY)).reasons())
                .containsExactly("DISK_FILLING", "MACHINE_AWAY:node-b");
        nanos += Duration.ofMinutes(29).toNanos();
        assertThat(absences.apply(SHORT, UP).reasons()).containsExactly("DISK_FILLING");
        nanos += Duration.ofMinutes(1).toNanos();
        assertThat(absences.apply(SHORT, UP)).isEqualTo(SHORT);
    }

    @Test
    void aNodeThatFailsAfterTheRecoveryIsReported() {
        assertThat(absences.apply(WELL, UP)).isEqualTo(WELL);
        assertThat(absences.apply(SHORT, UP)).isEqualTo(SHORT);
    }

    @Test
    void aMachineOutOfServiceIsNoReason() {
        assertThat(absences.apply(WELL, machines(MachineInfo.State.SUSPENDED))).isEqualTo(WELL);
    }

    private static MachineList machines(MachineInfo.State state) {
        return MachineList.newBuilder()
                .addNodeIds("node-b")
                .addMachines(MachineInfo.newBuilder().setNodeId("node-b").setState(state))
                .addMachines(MachineInfo.newBuilder().setNodeId("node-c").setState(MachineInfo.State.AWAY))
                .build();
    }
}
