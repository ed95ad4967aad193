package org.morphogen.coordinator.cluster.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.TestSnapshots;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;

class SnapshotLibraryTest {
    @TempDir
    Path directory;

    @Test
    void aSnapshotThatWasReplacedInItsFolderIsNoLongerFound() throws IOException {
        SnapshotDirectory before = TestSnapshots.write(directory, "first", 1);
        SnapshotLibrary library = new SnapshotLibrary(directory);
        assertThat(library.find(before.digest()).digest()).isEqualTo(before.digest());

        Path manifest = TestSnapshots.write(directory, "first", 2).path(Manifest.FILE);
        // Some file systems cannot tell times apart that lie a few milliseconds apart.
        Files.setLastModifiedTime(manifest, FileTime.from(Instant.now().plusSeconds(1)));

        MorphogenException unknown =
                catchThrowableOfType(MorphogenException.class, () -> library.find(before.digest()));
        assertThat(unknown).as("the files of another snapshot").isNotNull();
        assertThat(unknown.reason()).isEqualTo(FailureReason.SNAPSHOT_UNKNOWN);
    }

    /** Clients ask for the manifest of the snapshot that the generation began with, whose rows may be gone. */
    @Test
    void aSavedSnapshotHasTheManifestOfTheFirstOne() {
        SnapshotDirectory first = TestSnapshots.write(directory, "first", 1);
        SnapshotDirectory saved = TestSnapshots.save(first, directory.resolve("saved"));
        SnapshotLibrary library = new SnapshotLibrary(directory);
        assertThat(library.manifest(first.digest()).path()).isEqualTo(first.path(Manifest.FILE));

        first.path(Manifest.FILE).toFile().delete();

        assertThat(new SnapshotLibrary(directory).has(first.digest())).isFalse();
        assertThat(new SnapshotLibrary(directory).manifest(first.digest()).path())
                .isEqualTo(saved.path(Manifest.FIRST_FILE));
    }
}
