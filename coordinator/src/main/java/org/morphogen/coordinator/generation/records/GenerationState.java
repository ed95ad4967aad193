package org.morphogen.coordinator.generation.records;

/** The state of a generation: STAGING, then SERVING, then RETIRED; or FAILED instead of SERVING. */
public enum GenerationState {
    /**
     * The generation is being published: its files are verified, its chunks are placed on nodes and loaded, and it
     * catches up with the chain. Clients do not see it yet.
     */
    STAGING,
    /**
     * Clients can query the generation. It is the served one, or an earlier one that is held for a grace period in
     * which clients move to the next.
     */
    SERVING,
    /** The generation was served before, and nodes no longer hold it. They may keep its files; see {@link KeptRows}. */
    RETIRED,
    /** The publication has failed, so the generation was never served; its record contains the reason. */
    FAILED;

    /** Whether a generation may go from this state to {@code next}. */
    public boolean mayBecome(GenerationState next) {
        return switch (this) {
            case STAGING -> next == SERVING || next == FAILED;
            case SERVING -> next == RETIRED;
            case RETIRED, FAILED -> false;
        };
    }

    /** Whether a generation in this state is over, unless the party returns to its kept rows. */
    public boolean isFinal() {
        return switch (this) {
            case STAGING, SERVING -> false;
            case RETIRED, FAILED -> true;
        };
    }
}
