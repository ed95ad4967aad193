package org.morphogen.coordinator.building.sizing;

import java.util.Locale;
import org.morphogen.snapshot.Manifest;

/** The rules by which the tables of a state get their sizes. A renewal keeps the rule of the generation before it. */
public enum TableSizing {
    /** A fixed load factor for each table, with no room for growth beyond that. */
    FIXED,
    /** Room for the pieces of the grown tries, and a load limit for each table. */
    FORECAST;

    /** Returns the rule by which a snapshot was built. */
    public static TableSizing of(Manifest manifest) {
        return LoadLimit.of(manifest).isEmpty() ? FIXED : FORECAST;
    }

    /** Returns the name that the command line uses. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
