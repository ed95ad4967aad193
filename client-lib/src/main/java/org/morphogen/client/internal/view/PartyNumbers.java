package org.morphogen.client.internal.view;

import java.util.List;
import java.util.Map;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.transport.Endpoint;

/**
 * Decides which of two parties is party 0, once for a client's life.
 *
 * <p>A liar gains nothing by its claim. Either key of a pair is pseudorandom alone, and the honest party's number
 * leaves it only the other one. Every later view and every node must state the same number again.
 */
final class PartyNumbers {
    private PartyNumbers() {}

    /** A party as the user has named it, and its first view. */
    record Claim(Coordinators party, ClusterView view) {
        private int number() {
            return view.getParty();
        }

        private Endpoint name() {
            return party.inTurn(0);
        }

        private Claim accepted() {
            if (number() != 0 && number() != 1) {
                throw FailureReason.PARTY_MISBEHAVES.because(name() + " says that it is neither party 0 nor party 1.");
            }
            return new Claim(party.numbered(number()), view);
        }
    }

    /** Returns party 0 and party 1; fails with PARTY_MISBEHAVES. Numbers that the user has given never change. */
    static List<Claim> inOrder(Claim first, Claim second) {
        if (first.party().party() != Coordinators.UNNUMBERED) {
            requireNotSwapped(first, second);
            return List.of(first, second);
        }
        List<Claim> both = List.of(first.accepted(), second.accepted());
        if (first.number() == second.number()) {
            throw FailureReason.PARTY_MISBEHAVES
                    .because(first.name() + " and " + second.name() + " are both party " + first.number()
                            + ", so no query was sent.")
                    .advising("Use two parties that work together, not two addresses of one.");
        }
        return first.number() == 0 ? both : both.reversed();
    }

    private static void requireNotSwapped(Claim zero, Claim one) {
        if (zero.number() == 1 && one.number() == 0) {
            throw FailureReason.PARTY_MISBEHAVES
                    .because("The parties are swapped: the coordinator configured for party 0 speaks for party 1, and"
                            + " the other way round.")
                    .with(Map.of("expected", "0", "found", "1"))
                    .advising("Give " + one.name() + " as party0, and " + zero.name() + " as party1.");
        }
    }
}
