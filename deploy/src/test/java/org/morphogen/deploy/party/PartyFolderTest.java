package org.morphogen.deploy.party;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartyFolderTest {
    @TempDir
    private Path root;

    @Test
    void keepsItsTokenAndRecordAndAdmitsOneParty() throws IOException {
        PartyFolder folder = new PartyFolder(root);
        PartyRecord record = new PartyRecord(1, true, "1 (mainnet)", 7, true);
        String token;
        try (var _ = folder.open()) {
            token = Files.readString(folder.joinToken());
            folder.write(record);
            assertThatThrownBy(folder::open).hasMessageContaining("Another party runs");
        }

        folder.open().close();

        assertThat(folder.joinToken()).hasContent(token);
        assertThat(folder.read()).isEqualTo(record);
    }

    @Test
    void leavesAClustersFolderAlone() throws IOException {
        Files.writeString(root.resolve("admin.yaml"), "mine");

        assertThatThrownBy(new PartyFolder(root)::open).hasMessageContaining("admin.yaml exists");
        assertThat(root.toFile().list()).containsExactly("admin.yaml");
    }

    @Test
    void aLogKeepsItsNewestLinesInTwoFiles() {
        ServerLog log = new ServerLog(root.resolve("node.log"), 4);

        IntStream.rangeClosed(1, 9).forEach(line -> log.append(Integer.toString(line)));

        assertThat(root.resolve("node.log")).hasContent("9\n");
        assertThat(root.resolve("node.log.1")).hasContent("7\n8\n");
        assertThat(root.toFile().list()).hasSize(2);
    }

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
