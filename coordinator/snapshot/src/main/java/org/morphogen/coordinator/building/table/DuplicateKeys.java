package org.morphogen.coordinator.building.table;

/** Hears of keys that a table's records have twice. */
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
