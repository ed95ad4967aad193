package org.morphogen.coordinator.building.input;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The number of the input line that each record comes from, in a file: 8 bytes each. Only messages need them. */
public record LineNumbers(Path file) {
    static DataOutputStream write(Path file) throws IOException {
        return new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
    }

    /** Returns the line of a record, counted from 1. */
    public long line(long record) {
        try (RandomAccessFile lines = new RandomAccessFile(file.toFile(), "r")) {
            lines.seek(Long.BYTES * record);
            return lines.readLong();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
