package org.morphogen.client.consensus;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Keeps the light client's newest checkpoint and its sync committee, as a text of about 52 KB, for the next start. Use
 * one store for each chain. Whoever can write to it decides which chain is followed.
 */
public interface CheckpointStore {
    /** Returns what was written last. */
    Optional<String> read() throws IOException;

    /**
     * Replaces the text. The light client calls this about once in each epoch. If it throws, the checkpoint is offered
     * alone, in under 1 KB; the next start then needs a bootstrap from a consensus client.
     */
    void write(String text) throws IOException;

    /** Returns a store that ends with the process. */
    static CheckpointStore inMemory() {
        AtomicReference<Optional<String>> kept = new AtomicReference<>(Optional.empty());
        return new CheckpointStore() {
            @Override
            public Optional<String> read() {
                return kept.get();
            }

            @Override
            public void write(String text) {
                kept.set(Optional.of(text));
            }
        };
    }

    /** Returns a store that replaces this file atomically. */
    static CheckpointStore inFile(Path file) {
        return new CheckpointStore() {
            @Override
            public Optional<String> read() throws IOException {
                try (var in = Files.newInputStream(file)) {
                    return Optional.of(new String(in.readNBytes(StoredCheckpoint.MAX_BYTES), StandardCharsets.UTF_8));
                } catch (NoSuchFileException e) {
                    return Optional.empty();
                }
            }

            @Override
            public void write(String text) throws IOException {
                Path folder = Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
                Path written = Files.createTempFile(folder, "checkpoint", ".tmp");
                try {
                    Files.writeString(written, text, StandardOpenOption.SYNC);
                    Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
                } finally {
                    Files.deleteIfExists(written);
                }
            }
        };
    }
}
