package org.morphogen.coordinator.cluster.otherparty;

/** What the other party says of switching to a snapshot. */
public enum OtherPartyReadiness {
    READY,
    /** It does not have the snapshot yet. */
    NOT_READY,
    /** None of its coordinators answers. */
    AWAY,
    /** The settings do not name it, so nobody can be asked. */
    NOT_NAMED
}
