package org.morphogen.coordinator.building.table;

/** Receives the duplicate keys among a table's records. */
public interface DuplicateKeys {
    /**
     * Receives the numbers of two records with the same key.
     *
     * @param later the one that is left out
     */
    void found(long earlier, long later, byte[] key);

    /** Fails with REQUEST_INVALID if any were found. */
    void failIfAny();
}
