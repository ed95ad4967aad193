package org.morphogen.coordinator.generation.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.protocol.v1.ClusterView;

class ViewFileTest {
    private static final ClusterView VIEW = ClusterView.newBuilder()
            .setParty(1)
            .setVersion(0x3_0000_0021L)
            .setClusterId("ab".repeat(16))
            .build();

    @TempDir
    private Path folder;

    @Test
    void noFlippedBitGivesAnotherView() throws IOException {
        Path file = folder.resolve("view");
        ViewFile stored = new ViewFile(file);
        stored.write(VIEW);
        assertThat(stored.read()).contains(VIEW);
        byte[] whole = Files.readAllBytes(file);
        for (int bit = 0; bit < whole.length * Byte.SIZE; bit++) {
            byte[] damaged = whole.clone();
            damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            Files.write(file, damaged);
            assertThat(stored.read()).as("bit %d", bit).isEmpty();
        }
        Files.write(file, new byte[0]);
        assertThat(stored.read()).isEmpty();
    }

    @Test
    void anEarlierReleasesFileHasNoChecksum() throws IOException {
        assertThat(new ViewFile(Files.write(folder.resolve("view"), VIEW.toByteArray())).read())
                .contains(VIEW);
    }
}
