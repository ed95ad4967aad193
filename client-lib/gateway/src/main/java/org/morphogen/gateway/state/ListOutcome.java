package org.morphogen.gateway.state;

import java.util.Optional;
import org.morphogen.hash.Bytes32;

/** What came of a block's list. It depends on the parties and the chain alone, so pages and metrics may show it. */
public enum ListOutcome {
    FOLLOWED(""),
    /** Both parties run an earlier release, for example. */
    UNSTATED("Neither party states a change list"),
    UNSTATED_BY_PARTY_0("Party 0 states no change list"),
    UNSTATED_BY_PARTY_1("Party 1 states no change list"),
    DIGESTS_DIFFER("The parties state different change lists"),
    NOT_SENT("Neither party has sent the list"),
    UNREADABLE("This release cannot read the list");

    private final String cause;

    ListOutcome(String cause) {
        this.cause = cause;
    }

    /** Returns why the digests that the two parties state for a change list are of no use, if that is so. */
    static Optional<ListOutcome> ofDigests(Optional<Bytes32> zero, Optional<Bytes32> one) {
        if (zero.isEmpty()) {
            return Optional.of(one.isEmpty() ? UNSTATED : UNSTATED_BY_PARTY_0);
        }
        return one.isEmpty()
                ? Optional.of(UNSTATED_BY_PARTY_1)
                : Optional.of(DIGESTS_DIFFER).filter(_ -> !zero.equals(one));
    }

    /** Returns what the user is told of a block whose list was not followed. */
    String sentence(long block) {
        return cause + " of block " + block
                + ", so values are looked up anew, which costs time and traffic. If that lasts,"
                + " inform both operators" + (this == UNREADABLE ? ", or upgrade Morphogen." : ".");
    }
}
