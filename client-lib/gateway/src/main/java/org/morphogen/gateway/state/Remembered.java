package org.morphogen.gateway.state;

/** What a wallet keeps across restarts of all that it has read. Whatever else an earlier run has kept is deleted. */
public enum Remembered {
    NOTHING,
    /** Code, and which accounts and slots were read. */
    READS,
    /** Also the values of those accounts and slots. */
    VALUES;

    public static Remembered of(boolean reads, boolean values) {
        if (!reads) {
            return NOTHING;
        }
        return values ? VALUES : READS;
    }
}
