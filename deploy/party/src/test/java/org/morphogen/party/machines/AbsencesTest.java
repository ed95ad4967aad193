package org.morphogen.party.machines;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.morphogen.party.notify.PartyHealth;

class AbsencesTest {

    private static final PartyHealth WELL = new PartyHealth(false, new TreeSet<>());
    private static final PartyHealth SHORT =
            new PartyHealth(false, new TreeSet<>(Set.of("REPLICAS_MISSING", "DISK_FILLING")));

    private long nanos;
    private final Absences absences = new Absences(() -> nanos, true);

    @Test
    void aPartyOfOneReportsItsTroublesFromItsStart() {
        assertThat(new Absences(() -> nanos, false).apply(SHORT, List.of())).isEqualTo(SHORT);
    }

    @Test
    void anAbsenceIsOneReasonUntilTheMachineHasHadTimeToLoad() {
        assertThat(absences.apply(SHORT, List.of("node-b")).reasons())
                .containsExactly("DISK_FILLING", "MACHINE_AWAY:node-b");
        nanos += Duration.ofMinutes(29).toNanos();
        assertThat(absences.apply(SHORT, List.of()).reasons()).containsExactly("DISK_FILLING");
        nanos += Duration.ofMinutes(1).toNanos();
        assertThat(absences.apply(SHORT, List.of())).isEqualTo(SHORT);
    }

    @Test
    void aNodeThatFailsAfterTheRecoveryIsReported() {
        assertThat(absences.apply(WELL, List.of())).isEqualTo(WELL);
        assertThat(absences.apply(SHORT, List.of())).isEqualTo(SHORT);
    }
}
