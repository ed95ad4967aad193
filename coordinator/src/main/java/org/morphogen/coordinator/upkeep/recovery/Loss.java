package org.morphogen.coordinator.upkeep.recovery;

/** What a party lacks by its own servers' account. Nothing that the other party says enters it. */
public enum Loss {
    RECORDS("ZooKeeper has lost its records"),
    ROWS("The party has lost rows"),
    /** An execution client that is down looks the same, so the clients must confirm it. */
    BLOCKS("The blocks that the party has missed can no longer be read"),
    DEAD_END("No block can follow the party's last one"),
    FILES("The party cannot read what the next block needs"),
    GENERATION("The party has no generation to serve");

    private final String clause;

    Loss(String clause) {
        this.clause = clause;
    }

    /** Whether the nodes may still hold all rows of the head, so that only a later block is a gain. */
    public boolean leavesRows() {
        return this == BLOCKS || this == DEAD_END || this == FILES;
    }

    String clause() {
        return clause;
    }
}
