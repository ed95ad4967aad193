package org.morphogen.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.fixture.Damage;

class SpareCopyTest {
    private static final String RECORD = "{\"party\":0}";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"record.json", "record.json.copy"})
    void noFlippedBitInEitherFileChangesTheRecord(String name) throws IOException {
        Path file = Files.writeString(folder.resolve("record.json"), RECORD);
        SpareCopy.repair(file);
        byte[] sound = Files.readAllBytes(folder.resolve(name));
        for (int bit = 0; bit < sound.length * Byte.SIZE; bit++) {
            byte[] damaged = sound.clone();
            damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            Files.write(folder.resolve(name), damaged);
            SpareCopy.repair(file);
            assertThat(file).hasContent(RECORD);
        }
    }

    @Test
    void whatAnEarlierReleaseHasWrittenStaysAndIsProtected() throws IOException {
        Path file = folder.resolve("record.json");
        SpareCopy.write(file, "{}".getBytes(StandardCharsets.UTF_8));
        Files.writeString(file, RECORD);

        SpareCopy.repair(file);
        Files.delete(file);
        SpareCopy.repair(file);

        assertThat(file).hasContent(RECORD);
    }

    @ParameterizedTest
    @EnumSource
    void everyKindOfDamageIsRepaired(Damage damage) throws IOException {
        Path file = folder.resolve("record.json");
        SpareCopy.write(file, RECORD.getBytes(StandardCharsets.UTF_8));
        damage.to(folder.resolve("record.json.copy"));
        SpareCopy.repair(file);
        damage.to(file);
        SpareCopy.repair(file);
        assertThat(file).hasContent(RECORD);
    }
}
