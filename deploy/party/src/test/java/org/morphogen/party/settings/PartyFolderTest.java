package org.morphogen.party.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.morphogen.coordinator.upkeep.join.JoinToken;
import org.morphogen.fixture.Damage;
import org.morphogen.fixture.FolderArchive;
import org.morphogen.transport.TokenFile;

class PartyFolderTest {
    @TempDir
    private Path root;

    @Test
    void keepsItsTokenAndRecordAndAdmitsOneParty() throws IOException {
        PartyFolder folder = new PartyFolder(root);
        PartyRecord record = new PartyRecord(1, true, "1 (mainnet)", 7, 5, true);
        String token;
        try (var _ = folder.open()) {
            token = Files.readString(folder.joinToken());
            folder.write(record);
            assertThatThrownBy(folder::open).hasMessageContaining("Another party is running");
        }

        folder.open().close();

        assertThat(folder.joinToken()).hasContent(token);
        assertThat(folder.read()).isEqualTo(record);
    }

    @ParameterizedTest
    @CsvSource({
        "0.6.0, a, 0, false, -1",
        "0.6.0, b, 1, true, -1",
        "0.7.0, a, 0, false, 0",
        "0.7.0, b, 1, true, 0",
        "0.8.0, a, 0, false, 0",
        "0.8.0, b, 1, true, 0"
    })
    void opensTheFolderOfAnEarlierRelease(String release, String name, int party, boolean joined, long gpuBytes)
            throws IOException {
        try (InputStream archive =
                Files.newInputStream(Path.of("../src/test/resources/releases", release + "-parties.zip"))) {
            FolderArchive.read(archive, root);
        }
        PartyFolder folder = new PartyFolder(root.resolve(name));
        String token = Files.readString(folder.joinToken());

        folder.open().close();

        assertThat(folder.read()).isEqualTo(new PartyRecord(party, joined, "", 2L << 30, gpuBytes, true));
        assertThat(folder.joinToken()).hasContent(token);
        assertThat(folder.snapshotBytes()).isPositive();
        assertThat(List.of(folder.firstSnapshot(), folder.node(), folder.zooKeeper(), folder.paired()))
                .allSatisfy(path -> assertThat(path).exists());
    }

    @ParameterizedTest
    @EnumSource
    void itsLocalSecretsArePrivateAndOutliveDamage(Damage damage) throws IOException {
        PartyFolder folder = new PartyFolder(root);
        folder.open().close();
        Path token = folder.memberFiles().adminToken();
        Path password = folder.memberFiles().zooKeeperPassword();
        String kept = Files.readString(password);
        damage.to(token);
        Files.setPosixFilePermissions(folder.logs(), PosixFilePermissions.fromString("rwxrwxrwx"));

        folder.open().close();

        assertThat(TokenFile.read("", token)).matches("[0-9a-f]{64}");
        assertThat(password).hasContent(kept);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(password)))
                .isEqualTo("rw-------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.logs())))
                .isEqualTo("rwxr-x---");
    }

    @Test
    void leavesAClustersFolderAlone() throws IOException {
        Files.writeString(root.resolve("admin.yaml"), "mine");

        assertThatThrownBy(new PartyFolder(root)::open).hasMessageContaining("admin.yaml exists");
        assertThat(root.toFile().list()).containsExactly("admin.yaml");
    }

    @Test
    void outlivesALostRecordAndADamagedToken() throws IOException {
        PartyFolder folder = new PartyFolder(root);
        PartyRecord record = new PartyRecord(1, true, "1 (mainnet)", 7, 5, true);
        folder.open().close();
        folder.write(record);
        Files.delete(root.resolve("party.json"));
        Files.writeString(folder.joinToken(), "!");

        folder.repairRecord();
        folder.open().close();

        assertThat(folder.read()).isEqualTo(record);
        assertThat(folder.joinToken()).content().hasSize(65);
        assertThat(root.resolve("join-token.damaged")).hasContent("!");
    }

    @ParameterizedTest
    @EnumSource
    void aDamagedTokenIsReplacedOrStillUsable(Damage damage) throws IOException {
        PartyFolder folder = new PartyFolder(root);
        folder.open().close();
        damage.to(folder.joinToken());
        folder.open().close();
        assertThat(JoinToken.isUsable(folder.joinToken())).isTrue();
    }
}
