package org.morphogen.coordinator.upkeep.recovery;

/** What the leader may use by itself when the party has lost rows or records. */
public enum RecoverFrom {
    /** The nodes' rows, the party's snapshots and backups, and the other party. */
    ANY,
    /** All but the other party. */
    OWN,
    /** Nothing: an administrator gives the commands. */
    NONE
}
