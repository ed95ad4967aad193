package org.morphogen.party.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.io.FileUtils;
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
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.snapshot.SnapshotDirectory;

/** Remedies in the folder of a released party. */
class ServerDataTest {
    private static final String HELD_MANIFEST = "0000000001/manifest.json";

    @TempDir
    private Path root;

    private final List<String> said = new ArrayList<>();
    private PartyFolder folder;
    private ServerData data;
    private ManifestRepair repair;
    private Path manifest;
    private byte[] sound;

    @BeforeEach
    void unpack() throws IOException {
        try (InputStream archive = Files.newInputStream(Path.of("../src/test/resources/releases/0.6.0-parties.zip"))) {
            FolderArchive.read(archive, root);
        }
        folder = new PartyFolder(root.resolve("a"));
        data = new ServerData(folder);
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
    void replacedFilesStayUntilTheyAreDroppedAndCanBePutBack() throws IOException {
        long bytes = FileUtils.sizeOfDirectory(folder.generations().toFile());
        fetchReplacement();
        data.settle(said::add);
        assertThat(folder.generations().resolve(HELD_MANIFEST)).doesNotExist();
        assertThat(data.haveRowsTurnedUp()).isFalse();

        WorkFolder.remove(folder.generations());
        Files.move(folder.node().resolve("set-aside"), folder.generations());
        assertThat(data.haveRowsTurnedUp()).isTrue();
        repair.repairWithoutRecords();
        data.dropWhatIsAside();

        assertThat(FileUtils.sizeOfDirectory(folder.generations().toFile())).isEqualTo(bytes);
        new SnapshotLibrary(folder.snapshots()).find(Sha256.of(sound)).verify(SnapshotDirectory.Progress.SILENT);
        assertThat(data.snapshotsAside()).doesNotExist();
    }

    @Test
    void linksThatAKillHasLeftBehindAreDroppedToo() throws IOException {
        data.setRowsAside(0);
        Path left = Files.move(folder.node().resolve("set-aside"), folder.node().resolve("set-aside.unfinished"));

        data.dropWhatIsAside();

        assertThat(left).doesNotExist();
    }

    @Test
    void nothingIsSetAsideWithoutRoom() throws IOException {
        data.setRowsAside(Long.MAX_VALUE);
        assertThat(folder.node().resolve("set-aside")).doesNotExist();
    }

    @Test
    void aDiskThatTurnsUpDuringARemedyIsNotReplaced() throws IOException {
        unmount();
        fetchReplacement();
        mount();
        data.settle(said::add);

        assertThat(folder.generations().resolve(HELD_MANIFEST)).hasBinaryContent(sound);
        assertThat(manifest).hasBinaryContent(sound);
        assertThat(folder.zooKeeper()).isEmptyDirectory();
        assertThat(data.haveRowsTurnedUp()).isFalse();
    }

    @Test
    void noRemedyBeginsOnOneThatHasComeSinceTheNodesLastReport() throws IOException {
        unmount();
        Files.createDirectories(folder.node());
        data.noteDisk();
        mount();
        assertThatThrownBy(data::beginRemedy).hasMessageContaining("Rows have turned up");
    }

    @Test
    void oneThatTurnsUpBeforeAnyKeepsTheRecords() throws IOException {
        data.beginRemedy();
        unmount();
        Files.createDirectories(folder.generations().resolve("0000000001"));
        assertThat(data.haveRowsTurnedUp()).isFalse();
        mount();
        data.settle(said::add);

        assertThat(said).isEmpty();
        assertThat(folder.zooKeeper()).isNotEmptyDirectory();
    }

    @Test
    void aRejoinReplacesTheGenerationsAndNothingElseWhereverItWasKilled(@TempDir Path parties) throws IOException {
        List<String> replaced = List.of(
                "node/generations/1",
                "zookeeper/version-2",
                "snapshots/first/old",
                "snapshots/renewed-7",
                "snapshots/.last-view-0-a");
        List<String> kept = List.of("snapshots/.blocks-a", "snapshots/mine", "snapshots/.other-join-token", "acme");
        for (int gone = 0; gone <= replaced.size(); gone++) {
            PartyFolder party = new PartyFolder(parties.resolve("party-" + gone));
            List<String> left = replaced.subList(gone, replaced.size());
            for (String name : Iterables.concat(left, kept, List.of("unverified/first/new"))) {
                Files.createDirectories(party.root().resolve(name));
            }
            new ServerData(party).settle(_ -> {});
            assertThat(left).allMatch(name -> Files.exists(party.root().resolve(name)));

            Files.move(party.unverified().resolve("first"), party.rejoined());
            new ServerData(party).settle(_ -> {});
            new ServerData(party).settle(_ -> {});
            assertThat(replaced).noneMatch(name -> Files.exists(party.root().resolve(name)));
            assertThat(kept).allMatch(name -> Files.exists(party.root().resolve(name)));
            assertThat(party.firstSnapshot().resolve("new")).exists();
        }
    }

    private void fetchReplacement() throws IOException {
        data.beginRemedy();
        Files.createDirectories(folder.rejoined());
    }

    private void unmount() throws IOException {
        Files.move(folder.node(), root.resolve("disk"));
        data.settle(said::add);
    }

    private void mount() throws IOException {
        WorkFolder.remove(folder.node());
        Files.move(root.resolve("disk"), folder.node());
    }
}
