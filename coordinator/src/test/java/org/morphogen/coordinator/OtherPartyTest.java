package org.morphogen.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.morphogen.coordinator.TestParty.awaitThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AbandonRequest;
import org.morphogen.protocol.v1.GenerationInfo;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.transport.Endpoint;

/** Earlier generations are kept while the other party is slower, faster or unreachable. */
@Tag("slow")
class OtherPartyTest {
    @TempDir
    Path folder;

    private final FakeOtherParty other = new FakeOtherParty();
    private TestParty party;
    private SnapshotDirectory first;
    private SnapshotDirectory second;
    private SnapshotDirectory third;

    @BeforeEach
    void startParty() {
        party = new TestParty(folder);
        party.nameOtherParty(other.endpoint());
        first = party.writeSnapshot("first", 1);
        second = party.writeSnapshot("second", 2);
        third = party.writeSnapshot("third", 3);
        party.startNodes("n1", "n2");
    }

    @AfterEach
    void stopParty() {
        party.close();
        other.close();
    }

    @Test
    void aGenerationOutlastsItsGraceUntilTheOtherPartyHasMovedOn() {
        party.startCoordinator("c1");
        other.serve(first);
        party.publish("first");
        party.publish("second");
        party.publish("third");

        // The grace period of generation 2 began after that of generation 1.
        party.awaitGeneration(2, "RETIRED");
        assertThat(states()).containsExactly("SERVING", "RETIRED", "SERVING");

        other.serve(third, first);
        party.awaitGeneration(1, "RETIRED");
    }

    @Test
    void aPartyThatRenewsByItselfKeepsWhatAnUnnamedOneMayNeed() throws IOException {
        party.allowJoinsOnly(Files.writeString(folder.resolve("token"), "0123456789abcdef"));
        party.startCoordinator("c1");
        party.publish("first");
        party.publish("second");

        party.awaitStatus("c1", status -> status.getNeededOrDefault(1, "").contains("cannot be known"));
        assertThat(states()).containsExactly("SERVING", "SERVING");
    }

    @Test
    void whatClientsNeedIsGivenUpByForceAlone() {
        party.keepSuperseded(TestParty.NEVER);
        party.startCoordinator("c1");
        other.serve(first);
        party.publish("first");
        party.publish("second");

        awaitRefusal("of this party's snapshots answers none newer than that of generation 1");
        party.awaitStatus("c1", status -> status.getNeededOrDefault(1, "").startsWith("Party 1 serves snapshot"));
        other.serve(second, first);
        party.awaitStatus("c1", status -> status.getNeededMap().isEmpty());
        assertThat(abandon(1, false).getState().name()).isEqualTo("RETIRED");
        party.awaitGeneration(1, "RETIRED");

        party.publish("third");
        awaitRefusal("without it all lookups fail");
        assertThat(abandon(2, true).getState().name()).isEqualTo("RETIRED");
    }

    @Test
    void anOtherPartyThatIsAwayMayNeedWhatItNeededBefore() {
        party.noticeSilentOtherParty();
        party.keepSuperseded(TestParty.NEVER);
        party.startCoordinator("c1");
        party.publish("first");
        party.publish("second");

        awaitRefusal("it serves nothing at the moment");
        String endpoint = other.endpoint().toString();
        other.close();
        party.pastTimeouts(() -> awaitRefusal("it does not answer (Coordinator " + endpoint));
    }

    @Test
    void aPublicationWithoutRoomTellsWhetherAnEarlierGenerationCanGo() {
        party.keepSuperseded(TestParty.NEVER);
        party.startCoordinator("c1");
        other.serve(first);
        party.publish("first");
        party.publish("second");
        TestSnapshots.write(party.snapshots(), "large", 4, 1 << 13);

        assertThat(failureOf(() -> party.pastTimeouts(() -> party.publish("large"))))
                .hasMessageContaining("Generation 1 also takes up room and must be kept")
                .hasMessageNotContaining("admin abandon");
        other.serve(second, first);
        awaitThat(
                "the other party's move to be seen",
                () -> Optional.of(failureOf(() -> party.pastTimeouts(() -> party.publish("large"))))
                        .filter(failure -> String.valueOf(failure.getMessage())
                                .contains("no client needs it any more: 'morphogen admin abandon 1'")));
    }

    @Test
    void aCoordinatorThatCannotCallTheOtherPartyDoesNotStart() {
        party.nameOtherParty(new Endpoint("192.0.2.1", 7100));

        MorphogenException refused = failureOf(() -> party.startCoordinator("c1"));

        assertThat(refused.reason()).isEqualTo(FailureReason.SETTINGS_INVALID);
        assertThat(refused).hasMessageStartingWith("otherParty: 192.0.2.1:7100").hasMessageContaining("set tls");
    }

    private Optional<MorphogenException> awaitRefusal(String why) {
        long earlier = party.generations().size() - 1L;
        return awaitThat(
                "a refusal because " + why,
                () -> Optional.of(failureOf(() -> abandon(earlier, false)))
                        .filter(refusal -> String.valueOf(refusal.getMessage()).contains(why)));
    }

    private GenerationInfo abandon(long generation, boolean force) {
        return party.admin()
                .askLeader(stub -> stub.abandon(AbandonRequest.newBuilder()
                        .setGeneration(generation)
                        .setForce(force)
                        .build()));
    }

    private List<String> states() {
        return party.generations().stream().map(info -> info.getState().name()).toList();
    }

    private static MorphogenException failureOf(Runnable call) {
        MorphogenException failure = catchThrowableOfType(MorphogenException.class, call::run);
        assertThat(failure).as("a failure").isNotNull();
        return failure;
    }
}
