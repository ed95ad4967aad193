package org.morphogen.coordinator.upkeep.renewal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.TestSnapshots;
import org.morphogen.coordinator.cluster.otherparty.OtherPartyReadiness;
import org.morphogen.coordinator.generation.publication.PublishOptions;
import org.morphogen.coordinator.generation.publication.PublishStrategy;
import org.morphogen.coordinator.generation.publication.Room;
import org.morphogen.failure.FactNames;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.SnapshotDirectory;

class SwitchoverTest {
    @TempDir
    private Path folder;

    private final List<PublishOptions> published = new ArrayList<>();
    private OtherPartyReadiness other = OtherPartyReadiness.NOT_READY;
    private Optional<String> blockProblem = Optional.empty();
    private boolean loadFails;
    private long nanos;
    private final Switchover switchover =
            new Switchover(_ -> other, _ -> blockProblem, Duration.ofHours(10), () -> nanos);
    private SnapshotDirectory next;

    @BeforeEach
    void build() {
        next = TestSnapshots.write(folder, "renewed-7", 7);
    }

    @Test
    void aPartyWithRoomNeitherWaitsNorLetsTheOtherPauseEarly() {
        assertThat(step(Room.NO_PAUSE)).isFalse();
        assertThat(published).extracting(PublishOptions::strategy).containsExactly(PublishStrategy.SIDE_BY_SIDE);
        assertThat(switchover.isReadyFor(next.digest())).isFalse();
    }

    @Test
    void aRollNeitherWaitsNorLetsTheOtherPauseEarly() {
        assertThat(step(Room.NEEDS_ROLL)).isFalse();
        assertThat(published).extracting(PublishOptions::strategy).containsExactly(PublishStrategy.ROLLING);
        assertThat(switchover.isReadyFor(next.digest())).isFalse();
    }

    @Test
    void noReplicaIsGivenUpForADamagedSnapshot() throws IOException {
        Files.write(next.path(next.manifest().files().iterator().next()), new byte[1]);

        assertThat(refusal(Room.NEEDS_ROLL)).contains("admin renew");
        assertThat(published).isEmpty();
    }

    @Test
    void noReplicaIsGivenUpUntilTheSnapshotCanCatchUp() {
        blockProblem = Optional.of("It is gone.");
        assertThat(refusal(Room.NEEDS_ROLL)).contains("cannot catch up");
        assertThat(published).isEmpty();

        blockProblem = Optional.empty();
        step(Room.NEEDS_ROLL);
        assertThat(published).hasSize(1);
    }

    @Test
    void aPauseWaitsForTheOtherPartyAndThenGoesOnWithoutIt() {
        assertThat(step(Room.NEEDS_PAUSE)).isTrue();
        assertThat(step(Room.NEEDS_PAUSE)).isTrue();
        assertThat(switchover.isReadyFor(next.digest())).isTrue();
        assertThat(switchover.isReadyFor(Bytes32.ZERO)).isFalse();
        assertThat(published).isEmpty();

        other = OtherPartyReadiness.READY;
        step(Room.NEEDS_PAUSE);
        other = OtherPartyReadiness.NOT_READY;
        step(Room.PAUSING);
        assertThat(published).hasSize(2).containsOnly(published.getFirst());
        assertThat(published.getFirst().strategy()).isEqualTo(PublishStrategy.PAUSE);
    }

    @Test
    void aPartyThatWaitsToJoinEndsTheWait() {
        switchover.noteJoin();
        nanos += Duration.ofHours(1).toNanos();
        assertThat(step(Room.NEEDS_PAUSE)).isTrue();
        switchover.noteJoin();
        assertThat(step(Room.NEEDS_PAUSE)).isFalse();
        assertThat(published).hasSize(1);
    }

    @Test
    void aJoinThatEndedBeforeTheSnapshotWasBuiltDoesNot() {
        switchover.noteJoin();
        switchover.reset();

        assertThat(step(Room.NEEDS_PAUSE)).isTrue();
        assertThat(published).isEmpty();
    }

    @Test
    void onlyAnUnbrokenAbsenceEndsTheWait() {
        for (OtherPartyReadiness found :
                List.of(OtherPartyReadiness.AWAY, OtherPartyReadiness.NOT_READY, OtherPartyReadiness.AWAY)) {
            other = found;
            assertThat(step(Room.NEEDS_PAUSE)).isTrue();
            nanos += Duration.ofHours(6).toNanos();
        }

        assertThat(step(Room.NEEDS_PAUSE)).isFalse();
        assertThat(published).hasSize(1);
    }

    @Test
    void nobodyPausesForADamagedSnapshot() throws IOException {
        Files.write(next.path(next.manifest().files().iterator().next()), new byte[1]);
        assertNobodyPauses();
    }

    @Test
    void nobodyPausesForASnapshotThatCannotCatchUp() {
        assertThat(step(Room.NEEDS_PAUSE)).isTrue();
        nanos += Duration.ofHours(1).toNanos();
        blockProblem = Optional.of("It is gone.");
        assertNobodyPauses();
    }

    private void assertNobodyPauses() {
        other = OtherPartyReadiness.READY;
        assertThat(refusal(Room.NEEDS_PAUSE)).contains("admin renew");
        assertThat(switchover.isReadyFor(next.digest())).isFalse();
        assertThat(published).isEmpty();
    }

    @Test
    void withoutTheOtherPartyOrAfterTwoDaysTheOperatorGetsTheWholeCommand() {
        other = OtherPartyReadiness.NOT_NAMED;
        assertThat(refusal(Room.NEEDS_PAUSE)).contains("'otherParty'", "'morphogen admin publish renewed-7 --pause'");
        other = OtherPartyReadiness.NOT_READY;
        nanos += Duration.ofDays(2).toNanos();
        assertThat(refusal(Room.NEEDS_PAUSE))
                .contains("two days", "'morphogen admin renew' at both")
                .doesNotContain("--pause");
        assertThat(published).isEmpty();
    }

    @Test
    void aFailedLoadIsTriedAgainEverMoreSlowly() {
        loadFails = true;
        for (int second = 0; second < 100; second++) {
            assertThat(refusal(Room.PAUSING)).isEqualTo("The disk is full.");
        }
        assertThat(published).hasSize(3).doesNotHaveDuplicates();
    }

    private String refusal(Room room) {
        return catchThrowableOfType(MorphogenException.class, () -> step(room)).explain();
    }

    private boolean step(Room room) {
        nanos += Duration.ofSeconds(1).toNanos();
        return switchover.step(next, room, options -> {
            published.add(options);
            if (loadFails) {
                throw FailureReason.UNAVAILABLE.because("The disk is full.").with(FactNames.FAILED_GENERATION, "2");
            }
        });
    }
}
