package org.morphogen.coordinator.building.input;

import java.io.IOException;

/** Receives the entries and errors that an {@link TableEntryReader} finds in a table's input. */
interface EntryHandler {
    /**
     * Receives an entry. The names of its fields have been checked, their values have not. {@code fields} may only be
     * used during the call, because the reader reuses it.
     */
    void entry(long line, EntryFields fields) throws IOException;

    /** Receives the number of an invalid line, and what is wrong with it. */
    void error(long line, String reason);
}
