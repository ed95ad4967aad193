package org.morphogen.bench.measure;

/** An absolute value behind a {@link Result}. */
public enum Value {
    MILLIS,
    /** The bytes of rows that are scanned or stored. */
    BYTES,
    /** The bytes of a state's keys, values and code. */
    BARE_BYTES,
    /** The memory that a process occupies. */
    RESIDENT_BYTES
}
