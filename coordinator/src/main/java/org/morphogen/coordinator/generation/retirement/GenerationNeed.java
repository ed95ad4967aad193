package org.morphogen.coordinator.generation.retirement;

/**
 * Whether clients need an earlier generation of this party, because the other party answers no newer one.
 *
 * @param why one sentence for the operator; empty if clients do not need the generation
 */
public record GenerationNeed(Kind kind, String why) {
    /** Whether clients need the generation, as far as this party knows. */
    public enum Kind {
        /** Clients do not need the generation: they can use a newer one, or could not use this one. */
        NONE,
        /** Clients need the generation: without it all lookups fail. */
        CERTAIN,
        /**
         * It is not known whether clients need the generation: at the moment the other party does not answer or serves
         * nothing, or a party that renews by itself has not been told its name.
         */
        UNKNOWN,
        /** It cannot be known whether clients need the generation, because the settings do not name the other party. */
        NOT_CONFIGURED
    }

    static final GenerationNeed NONE = new GenerationNeed(Kind.NONE, "");

    /** Whether the generation is kept even after its grace period. */
    public boolean outlastsGrace() {
        return kind == Kind.CERTAIN || kind == Kind.UNKNOWN;
    }
}
