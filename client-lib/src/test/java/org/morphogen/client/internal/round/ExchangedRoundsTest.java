package org.morphogen.client.internal.round;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.Round;
import org.morphogen.protocol.v1.RoundPlanMessage;
import org.morphogen.round.RoundId;
import org.morphogen.round.RoundPlan;

/** Party 0 gives one round's id and content the name of another. */
class ExchangedRoundsTest {
    private static final RoundPlan PLAN = RoundPlan.of("a");
    private static final RoundPlanMessage STATED = RoundPlanMessage.newBuilder()
            .addPublishers("a")
            .setValueBytes(8)
            .setKeepSeconds(3600)
            .build();
    private static final Duration TIME = Duration.ofSeconds(20);

    private final ModelParty party0 = new ModelParty(0, () -> {});
    private final ModelParty party1 = new ModelParty(1, () -> {});
    private final BothParties both = new BothParties(party0, party1, time -> {});

    @Test
    void aRoundOfAReleasedWriterOpens() {
        Round round = released("step-3", 3);

        assertThat(both.await(both.named("step-3"), TIME).at1().getId()).isEqualTo(round.getId());
    }

    @Test
    void anIdOfAnotherNameIsRefusedThoughPartyOneHasForgottenIt() {
        Round old = both.start("step-3", PLAN);
        both.publish(old, upload("3"));
        party0.restate(old.getId(), round -> round.setName("step-4"));
        BothParties later = new BothParties(party0, new ModelParty(1, () -> {}), time -> {});

        isRefused(() -> later.named("step-4"));
        isRefused(() -> later.start("step-4", PLAN));
    }

    @Test
    void roundsOfReleasedWritersCannotBeExchanged() {
        Round three = released("step-3", 3);
        Round four = released("step-4", 4);
        party0.restate(three.getId(), round -> round.setName("step-4"));
        party0.restate(four.getId(), round -> round.setName("step-3"));

        isRefused(() -> both.await(both.named("step-4"), TIME));
        isRefused(() -> both.start("step-4", PLAN));
        isRefused(() -> both.finish(both.named("step-4"), List.of()));
        isRefused(() -> both.delete(both.named("step-4")));
        assertThat(party1.all()).extracting(Round::getId).containsExactlyInAnyOrder(three.getId(), four.getId());
    }

    @Test
    void anEndedRoundIsNotReplayed() {
        Round three = released("step-3", 3);
        Round four = released("step-4", 4);
        party1.delete(id(three));
        party0.delete(id(four));
        party0.restate(three.getId(), round -> round.setName("step-4"));

        isRefused(() -> both.await(both.named("step-4"), TIME));
        assertThat(party1.all()).extracting(Round::getId).containsExactly(four.getId());
    }

    @Test
    void anIdOfPartyZerosOwnIsNotTakenToPartyOne() {
        party0.start("step-4", new RoundId(4, 4), STATED);

        isRefused(() -> both.start("step-4", PLAN));
        assertThat(party1.all()).isEmpty();
    }

    @Test
    void aReplayThatPartyOneHasNoTombstoneOfLeavesItsRoundAlone() {
        Round four = both.start("step-4", PLAN);
        party0.delete(id(four));
        party0.start("step-4", new RoundId(3, 3), STATED);
        party0.publish(new RoundId(3, 3), upload("3"));

        isRefused(() -> both.await(both.named("step-4"), TIME));
        assertThat(party1.all()).extracting(Round::getId).containsExactly(four.getId());
    }

    @Test
    void nothingIsPublishedUnderAnOldId() {
        Round three = released("step-3", 3);
        party0.restate(
                three.getId(),
                round -> round.setName("step-4").clearPublications().setState(Round.State.COLLECTING));

        isRefused(() -> both.publish(both.named("step-4"), upload("4")));
        assertThat(party0.named("step-4").orElseThrow().getPublicationsList()).isEmpty();
    }

    @Test
    void anotherPlanIsRefused() {
        Round round = released("step-3", 3);
        party0.restate(
                round.getId(), stated -> stated.setPlan(STATED.toBuilder().setValueBytes(4)));

        isRefused(() -> both.await(both.named("step-3"), TIME));
    }

    @Test
    void anIdFitsItsNameAloneAndARandomOneAnyName() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 1_000; i++) {
            RoundId named = NamedIds.create("step-" + i, random);
            assertThat(NamedIds.isOfAnotherName(named, "step-" + i)).isFalse();
            assertThat(NamedIds.isOfAnotherName(named, "step-" + (i + 1))).isTrue();
            assertThat(NamedIds.isOfAnotherName(new RoundId(random.nextLong(), random.nextLong()), "any"))
                    .isFalse();
        }
    }

    /** Makes a complete round with a wholly random id. */
    private Round released(String name, int number) {
        RoundId id = new RoundId(number, number);
        party1.start(name, id, STATED);
        party1.publish(id, upload("" + number));
        party0.start(name, id, STATED);
        return party0.publish(id, upload("" + number));
    }

    private static RoundId id(Round round) {
        return RoundId.of(round.getId().toByteArray());
    }

    private static RoundUpload upload(String text) {
        return RoundUpload.of("a", ByteString.copyFromUtf8(text));
    }

    private static void isRefused(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        e -> assertThat(e.reason()).isEqualTo(FailureReason.PARTIES_DISAGREE));
    }
}
