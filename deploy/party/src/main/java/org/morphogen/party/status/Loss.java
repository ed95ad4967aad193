package org.morphogen.party.status;

import java.util.Optional;
import org.morphogen.coordinator.following.epoch.StallReason;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;

/** What a party lacks by its own servers' account. Nothing that the other party says enters it. */
public enum Loss {
    RECORDS("ZooKeeper has lost its records"),
    ROWS("The node has lost rows"),
    /** An execution client that is down looks the same, so the clients must confirm it. */
    BLOCKS("The blocks that the party has missed can no longer be read"),
    DEAD_END("No block can follow the party's last one"),
    FILES("The party cannot read what the next block needs"),
    GENERATION("The party has no generation to serve");

    private final String clause;

    Loss(String clause) {
        this.clause = clause;
    }

    /** Returns nothing while a publication makes progress, since that may be the remedy. */
    public static Optional<Loss> of(PartyStatus status) {
        if (status.getLeaderId().isEmpty()) {
            return Optional.empty();
        }
        if (status.getCondition().getProblemsList().stream()
                .anyMatch(problem -> problem.getKind() == Problem.Kind.RECORDS_LOST)) {
            return Optional.of(RECORDS);
        }
        if (status.hasStaged() && status.getStaged().getStalled().isEmpty()) {
            return Optional.empty();
        }
        if (!status.getView().hasServing()) {
            return Optional.of(GENERATION);
        }
        return switch (StallReason.of(status.getView().getServing())) {
            case ROWS_LOST -> Optional.of(ROWS);
            case NO_BLOCKS -> Optional.of(BLOCKS);
            case OFF_CHAIN, TOO_FULL, TOO_LARGE -> Optional.of(DEAD_END);
            case NO_DELTA -> Optional.of(FILES);
            case NONE, WRONG_STATE, HEAP_LACKING, REFUSED, NODES_BEHIND -> Optional.empty();
        };
    }

    /** Whether the node may still hold all rows of the head, so that only a later block is a gain. */
    public boolean leavesRows() {
        return this == BLOCKS || this == DEAD_END || this == FILES;
    }

    public String clause() {
        return clause;
    }
}
