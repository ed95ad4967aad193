package org.morphogen.party.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.fixture.Damage;
import org.morphogen.fixture.FolderArchive;
import org.morphogen.hash.Sha256;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.snapshot.SnapshotDirectory;

/** Repairs in the folder of a released party. */
class ManifestRepairTest {
    private static final String HELD_MANIFEST = "0000000001/manifest.json";

    @TempDir
    private Path root;

    private final List<String> said = new ArrayList<>();
    private PartyFolder folder;
    private ManifestRepair repair;
    private Path manifest;
    private byte[] sound;

    @BeforeEach
    void unpack() throws IOException {
        try (InputStream archive = Files.newInputStream(Path.of("../src/test/resources/releases/0.6.0-parties.zip"))) {
            FolderArchive.read(archive, root);
        }
        folder = new PartyFolder(root.resolve("a"));
        repair = new ManifestRepair(folder, said::add);
        manifest = folder.firstSnapshot().resolve("manifest.json");
        sound = Files.readAllBytes(manifest);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void aManifestIsRestoredFromTheNodeOrFromItsSpare(Damage damage) throws IOException {
        damage.to(manifest);
        repair.repair("first", Sha256.of(sound));
        assertThat(manifest).hasBinaryContent(sound);

        damage.to(folder.generations().resolve(HELD_MANIFEST));
        repair.repair("first", Sha256.of(sound));
        assertThat(said).hasSize(1);

        damage.to(manifest);
        repair.repair("first", Sha256.of(sound));
        assertThat(manifest).hasBinaryContent(sound);
    }

    @ParameterizedTest
    @EnumSource
    void andSoItIsWithoutZooKeepersRecords(Damage damage) throws IOException {
        damage.to(manifest);
        repair.repairWithoutRecords();
        assertThat(new SnapshotLibrary(folder.snapshots()).has(Sha256.of(sound)))
                .isTrue();
    }

    @Test
    void theVerifiedSnapshotOfAnEarlierRemedyReachesTheLibrary() throws IOException {
        Files.move(folder.firstSnapshot(), folder.root().resolve("rejoined"));
        Path aside = Files.createDirectories(folder.snapshots().resolve(".set-aside/first"));

        EarlierRemedy.migrate(folder);
        EarlierRemedy.removeLeftovers(folder);

        new SnapshotLibrary(folder.snapshots()).find(Sha256.of(sound)).verify(SnapshotDirectory.Progress.SILENT);
        assertThat(aside).doesNotExist();
    }
}
