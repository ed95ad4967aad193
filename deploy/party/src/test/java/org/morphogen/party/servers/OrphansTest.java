package org.morphogen.party.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.party.settings.PartyFolder;

class OrphansTest {
    @TempDir
    private Path root;

    @Test
    void aProcessThatHasTakenAnOrphansIdIsLeftAlone() throws IOException {
        PartyFolder folder = new PartyFolder(root);
        Process stranger = new ProcessBuilder("cat").start();
        try (var _ = folder.open();
                Supervisor supervisor = new Supervisor(root, folder, _ -> {})) {
            Files.writeString(folder.run().resolve("node.pid"), stranger.pid() + " 2020-01-01T00:00:00Z");
            Files.createFile(folder.run().resolve("coordinator.pid"));

            supervisor.endOrphans();

            assertThat(stranger.isAlive()).isTrue();
            assertThat(folder.run()).isEmptyDirectory();
        } finally {
            stranger.destroy();
        }
    }
}
