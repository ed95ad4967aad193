package org.morphogen.coordinator.upkeep.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.TestSnapshots;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.coordinator.store.SnapshotStore;
import org.morphogen.coordinator.store.SnapshotStore.Stored;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;

/** A folder and a bucket keep snapshots alike. */
class SnapshotStoreTest {
    @TempDir
    Path folder;

    @Test
    void aFolderKeepsSnapshots() throws IOException {
        keepsSnapshots(SnapshotStore.at(
                Files.createDirectory(folder.resolve("backups")).toString()));
    }

    @Test
    @Tag("slow")
    void aBucketKeepsSnapshots() throws IOException {
        assumeTrue(ObjectStore.isInstalled() || "true".equals(System.getenv("CI")), "needs rclone");
        try (ObjectStore _ = new ObjectStore(folder.resolve("server"))) {
            keepsSnapshots(SnapshotStore.at("s3://bucket/some/place"));
            keepsSnapshots(SnapshotStore.at("s3://bucket"));
            isFetched("s3://bucket/some/place");
            assertThatThrownBy(() -> SnapshotStore.at("s3://other").list("")).isInstanceOf(IOException.class);
        }
    }

    private void keepsSnapshots(SnapshotStore store) throws IOException {
        assertThat(store.list("")).isEmpty();
        Path file = Files.writeString(folder.resolve("file"), "0123456789");
        store.put("monday", "code/way-0/chunk", file);
        store.put("monday", "code/way-1/chunk", file);
        store.put("tuesday", "chunk", file);
        assertThat(store.list("")).extracting(Stored::whole).containsExactly(false, false);

        store.put("monday", Manifest.FILE, file);

        assertThat(store.list(""))
                .extracting(stored -> stored.name() + " " + stored.whole())
                .containsExactlyInAnyOrder("monday true", "tuesday false");
        assertThat(store.list(""))
                .allSatisfy(stored -> assertThat(stored.changed())
                        .isBetween(
                                Instant.now().minus(Duration.ofMinutes(10)),
                                Instant.now().plus(Duration.ofMinutes(10))));
        assertThat(read(store, "monday", "code/way-1/chunk", 0)).isEqualTo("0123456789");
        assertThat(read(store, "monday", "code/way-1/chunk", 7)).isEqualTo("789");
        assertThatThrownBy(() -> read(store, "monday", "none", 0)).isInstanceOf(NoSuchFileException.class);

        assertThat(store.list("mon")).extracting(Stored::name).containsExactly("monday");

        store.delete("monday");
        assertThat(store.list("")).extracting(Stored::name).containsExactly("tuesday");
        store.delete("tuesday");
        assertThat(store.list("")).isEmpty();
    }

    @Test
    void aBackupThatCannotBeReadIsNotTakenForNone() throws IOException {
        Files.createDirectories(folder.resolve("store/backup").resolve(Manifest.FILE));
        String place = folder.resolve("store").toString();
        BackupFetch backups = new BackupFetch(place, SnapshotStore.at(place), "back", new SnapshotLibrary(folder));

        assertThatThrownBy(backups::describeAll).isInstanceOf(IOException.class);

        TestSnapshots.write(folder.resolve("store"), "backup-2", 3);
        assertThat(backups.describeAll())
                .extracting(BackupFetch.Described::name)
                .containsExactly("backup-2");
    }

    /** After a party has lost everything, its newest backup comes back from the bucket. */
    private void isFetched(String place) throws IOException {
        SnapshotDirectory made = TestSnapshots.write(folder, "made", 3);
        for (String file : made.manifest().files()) {
            SnapshotStore.at(place).put("backup", file, made.path(file));
        }
        SnapshotStore.at(place).put("backup", Manifest.FILE, made.path(Manifest.FILE));

        SnapshotLibrary restored = new SnapshotLibrary(folder.resolve("restored"));
        assertThat(new BackupFetch(place, SnapshotStore.at(place), "back", restored).fetch("", BuildListener.SILENT))
                .isEqualTo("backup");
        assertThat(restored.named("backup").digest()).isEqualTo(made.digest());
        restored.named("backup").verify(SnapshotDirectory.Progress.SILENT);
    }

    private static String read(SnapshotStore store, String snapshot, String file, long from) throws IOException {
        try (InputStream in = store.open(snapshot, file, from)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
