package org.morphogen.coordinator.building.input;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.morphogen.failure.FailureReason;

/** The input from which a table or a whole state is built, such as a file. */
public interface TableInput {
    /**
     * Returns the input's name for messages. If it has an extension, as file names do, that can determine the format.
     */
    String name();

    /** Returns how many bytes the stream of {@link #open} has, for progress reports; 0 if unknown. */
    long bytes();

    /** Returns whether the input can only be read in order, and may bring other bytes the next time. */
    default boolean isPipe() {
        return bytes() == 0;
    }

    /** Opens the input from its start. The stream may be compressed with gzip. */
    InputStream open() throws IOException;

    /** Returns a text that changes when the input does, as far as that can be told without reading it. */
    default String version() {
        return name() + " " + bytes();
    }

    /** Returns an input that reads a file. Opening it fails with SETTINGS_INVALID if the file does not exist. */
    static TableInput file(Path file) {
        return new InputFile(file);
    }

    /** An input that reads a file. */
    record InputFile(Path file) implements TableInput {
        @Override
        public String name() {
            return String.valueOf(file.getFileName());
        }

        @Override
        public long bytes() {
            return file.toFile().length();
        }

        @Override
        public String version() {
            return file.toAbsolutePath() + " " + bytes() + " " + file.toFile().lastModified();
        }

        @Override
        public InputStream open() throws IOException {
            if (!Files.exists(file) || Files.isDirectory(file)) {
                throw FailureReason.SETTINGS_INVALID.because("input: " + file + " is not a file.");
            }
            return Files.newInputStream(file);
        }
    }
}
