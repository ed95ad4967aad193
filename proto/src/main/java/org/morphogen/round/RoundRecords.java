package org.morphogen.round;

/**
 * What publishers have put into a round, in the order of the plan. A record is a handle, which stands for a key, and a sealed
 * row. Both look random to whoever lacks the secret.
 */
public interface RoundRecords {
    /** Bytes of a handle. */
    int HANDLE_BYTES = 16;

    int count();

    /** Returns 8 bytes of a record, little endian. Words 0 and 1 are the handle, the others the row. */
    long word(int record, int word);
}
