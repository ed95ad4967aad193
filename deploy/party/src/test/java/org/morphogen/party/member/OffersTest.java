package org.morphogen.party.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.morphogen.party.member.Rosters.machine;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.Member;

class OffersTest {

    private final Roster before = Rosters.of(3);
    private final Roster withoutThird = before.without(machine(3)).edit(next -> next.setVersion(1));
    private final Roster forged = before.edit(next -> next.setEnsemble(2));

    @Test
    void aRemovedMachineNeitherOffersNorAccusesOnceAnotherHasAnswered() {
        Offers offers = new Offers(Map.of(1, withoutThird, 3, forged));

        assertThat(offers.choose(before, false).record()).isEqualTo(withoutThird.record());
        assertThat(offers.believes(Set.of(3))).isFalse();
        assertThat(offers.believes(Set.of(1, 3))).isTrue();
    }

    @Test
    void aMemberThatWasAwayCannotBringARemovedMachineBack() {
        Roster chosen = new Offers(Map.of(2, forged)).choose(withoutThird, false);

        assertThat(chosen.members()).isEqualTo(withoutThird.members());
        assertThat(chosen.hasRemoved(3)).isTrue();
    }

    @Test
    void anOldFolderWithALaterEnsembleLosesNoEnrolmentAndNoMove() {
        Member moved = machine(2).toBuilder().setHost("10.9.9.2").setMoves(1).build();
        Roster old = Rosters.of(2).edit(next -> next.setEnsemble(2));

        Roster chosen = new Offers(Map.of(1, old)).choose(before.withMove(moved), true);

        assertThat(chosen.record().getEnsemble()).isEqualTo(2);
        assertThat(chosen.members()).containsExactly(machine(1), moved, machine(3));
    }

    @Test
    void ofTwoCopiesThatHaveMovedEquallyOftenAllMembersChooseTheSame() {
        Member one = machine(2).toBuilder().setHost("10.9.9.2").setMoves(1).build();
        Member other = one.toBuilder().setHost("10.9.9.3").build();

        assertThat(before.withMove(one).withMove(other).record())
                .isEqualTo(before.withMove(other).withMove(one).record());
    }
}
