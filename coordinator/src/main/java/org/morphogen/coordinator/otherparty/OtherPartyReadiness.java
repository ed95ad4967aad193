package org.morphogen.coordinator.otherparty;

/** What the other party says of switching to a snapshot. */
public enum OtherPartyReadiness {
    READY,
    /** It serves, and does not have the snapshot yet. */
    NOT_READY,
    /** It does not answer, or takes in no blocks. */
    DOWN,
    /** It is not named, or its release switches only on its operator's command. */
    MANUAL
}
