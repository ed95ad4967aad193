package org.morphogen.node.generation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JsonRecordFileTest {
    private static final JsonRecordFile<Held> FILE = new JsonRecordFile<>(Held.class);

    @TempDir
    private Path folder;

    private record Held(int way) {}

    /** Many such flips leave valid JSON, with another chunk or a term that locks the leader out. */
    @Test
    void anyFlippedBitIsMended() throws IOException {
        Path file = folder.resolve("held.json");
        FILE.write(file, new Held(2));
        byte[] sound = Files.readAllBytes(file);
        for (int bit = 0; bit < sound.length * Byte.SIZE; bit++) {
            byte[] damaged = sound.clone();
            damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            Files.write(file, damaged);

            assertThat(FILE.read(file)).as("bit %d", bit).contains(new Held(2));
        }
    }

    @Test
    void aDeletedFileStaysDeleted() throws IOException {
        Path file = folder.resolve("held.json");
        FILE.write(file, new Held(2));
        Files.delete(file);

        assertThat(FILE.read(file)).isEmpty();
    }
}
