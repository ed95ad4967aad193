package org.morphogen.party.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.morphogen.party.member.Rosters.machine;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OffersTest {

    private final Roster before = Rosters.of(3);
    private final Roster withoutThird = before.without(machine(3)).edit(next -> next.setVersion(1));
    private final Roster forged = before.edit(next -> next.setEnsemble(2));

    @Test
    void aRemovedMachineNeitherOffersNorAccusesOnceAnotherHasAnswered() {
        Offers offers = new Offers(Map.of(1, withoutThird, 3, forged));

        assertThat(offers.newest(before)).containsSame(withoutThird);
        assertThat(offers.believes(Set.of(3))).isFalse();
        assertThat(offers.believes(Set.of(1, 3))).isTrue();
    }

    @Test
    void aMemberThatWasAwayCannotBringARemovedMachineBack() {
        assertThat(new Offers(Map.of(2, forged)).newest(withoutThird)).isEmpty();
    }
}
