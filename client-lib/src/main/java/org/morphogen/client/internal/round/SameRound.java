package org.morphogen.client.internal.round;

import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.Round;
import org.morphogen.round.RoundId;

/** Checks that what a party states is the round that was asked for. Each check fails with PARTIES_DISAGREE. */
final class SameRound {
    private SameRound() {}

    static RoundId id(Round round) {
        return RoundId.of(round.getId().toByteArray());
    }

    /** Returns what party 0 states for a name. */
    static Round named(String name, Round stated) {
        if (!stated.getName().equals(name) || NamedIds.isOfAnotherName(id(stated), name)) {
            throw exchanged("Party 0 gives '" + name + "' the id of a round with another name.");
        }
        return stated;
    }

    /** Returns what a party states, if it has the name, id and plan by which this client knows the round. */
    static Round as(Round known, Round stated) {
        if (!stated.getId().equals(known.getId())
                || !stated.getName().equals(known.getName())
                || !stated.getPlan().equals(known.getPlan())) {
            throw exchanged("The parties do not state the same name, id and plan for '" + known.getName() + "'.");
        }
        return stated;
    }

    static MorphogenException exchanged(String what) {
        return FailureReason.PARTIES_DISAGREE.because(what
                + " One of the parties may be faulty or lying. Start a round with a new name, and tell"
                + " both operators.");
    }
}
