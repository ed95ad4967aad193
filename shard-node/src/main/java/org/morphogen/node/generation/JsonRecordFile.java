package org.morphogen.node.generation;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.disk.StorageFailures;
import org.morphogen.runtime.disk.SpareCopy;

/** Reads and writes a small file that has one Java record as JSON. Its content survives crashes and damage. Thread-safe. */
final class JsonRecordFile<T extends Record> {
    private static final JsonMapper JSON = JsonMapper.builder()
            .addModule(new Jdk8Module())
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private final Class<T> type;

    JsonRecordFile(Class<T> type) {
        this.type = type;
    }

    /**
     * Reads the Java record in {@code file}; empty if there is no file. Fails with STORAGE_FAILED if the file is
     * damaged.
     */
    Optional<T> read(Path file) {
        // Deleting the file is a way to make the node forget it.
        if (Files.exists(file)) {
            SpareCopy.repair(file);
        }
        try {
            T value = JSON.readValue(Files.readAllBytes(file), type);
            if (value == null) {
                throw FailureReason.STORAGE_FAILED.because(file + " is damaged: it is empty.");
            }
            return Optional.of(value);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (JacksonException e) {
            throw FailureReason.STORAGE_FAILED
                    .because(file + " is damaged: " + e.getOriginalMessage() + ".")
                    .causedBy(e);
        } catch (IOException e) {
            throw StorageFailures.failed("read", file, e);
        }
    }

    /** Like {@link #read}, but restores a missing file from its copy. */
    Optional<T> readOrRestore(Path file) {
        SpareCopy.repair(file);
        return read(file);
    }

    /** Replaces the file's content by a Java record, which survives a crash once this method returns. */
    void write(Path file, T value) {
        try {
            SpareCopy.write(file, JSON.writeValueAsBytes(value));
        } catch (IOException e) {
            throw StorageFailures.failed("write", file, e);
        }
    }
}
