package org.morphogen.client.consensus;

/** What the user should know even while the light client advances. The text has the remedy. */
record Warning(Kind kind, String text) {
    /** The shared test vectors have these names. */
    enum Kind {
        DAMAGED_CHECKPOINT,
        OLD_CHECKPOINT,
        OTHER_CONFIG,
        SERVER_FAILED,
        TRUSTED_CHECKPOINT
    }
}
