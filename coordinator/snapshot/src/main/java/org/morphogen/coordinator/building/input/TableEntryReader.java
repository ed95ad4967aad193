package org.morphogen.coordinator.building.input;

import java.io.IOException;
import java.io.InputStream;

/**
 * Reads the entries of a table's input in one format, such as CSV. The memory needed does not depend on the input's
 * length. Stateless and thread-safe.
 */
sealed interface TableEntryReader permits CsvReader, JsonLinesReader {
    /**
     * Reads the input to its end, and passes every entry and every invalid line to {@code target}. If reading cannot
     * continue after an error, as with an invalid header or broken JSON, that error is the last one reported.
     *
     * @throws IOException only if the input cannot be read or the target cannot be written
     */
    void read(InputStream in, Columns columns, EntryHandler target) throws IOException;
}
