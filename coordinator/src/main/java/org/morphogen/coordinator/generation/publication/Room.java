package org.morphogen.coordinator.generation.publication;

/** What a party must give up to publish a snapshot. */
public enum Room {
    /** Nothing needs to be given up, or that would not help. */
    NO_PAUSE,
    /** The snapshot fits only once the served generation has given up a replica. */
    NEEDS_ROLL,
    /** The snapshot fits only in the served generation's place. */
    NEEDS_PAUSE,
    /** Its publication is under way, and may pause the party. */
    PAUSING
}
