package org.morphogen.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.morphogen.coordinator.health.probe.ProbeSettings;
import org.morphogen.coordinator.health.probe.RemovedNames;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.MachineList;
import org.morphogen.protocol.v1.PartyWarning;

class RemovedNamesTest {
    @Test
    void aNameIsReportedWhileItAnswersAsThisParty() {
        RemovedNames names;
        try (FakeOtherParty removed = new FakeOtherParty()) {
            String name = removed.endpoint().toString();
            assertThat(polled(name, 0).warnings()).isEmpty();
            names = polled(name, 1);
            assertThat(names.warnings()).singleElement().satisfies(warning -> {
                assertThat(warning.getKind()).isEqualTo(PartyWarning.Kind.REMOVED_NAME_ANSWERS);
                assertThat(warning.getSubject()).isEqualTo(name);
            });
        }
        names.poll();
        assertThat(names.warnings()).isEmpty();
    }

    private static RemovedNames polled(String name, int party) {
        RemovedNames names = new RemovedNames(
                ProbeSettings.NONE,
                () -> Optional.of(MachineList.newBuilder().addRemovedNames(name).build()),
                () -> Optional.of(ClusterView.newBuilder().setParty(party).build()));
        names.poll();
        return names;
    }
}
