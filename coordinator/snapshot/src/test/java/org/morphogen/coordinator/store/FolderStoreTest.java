package org.morphogen.coordinator.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.snapshot.Manifest;

/** A backup that has its manifest must be whole after a power cut. The JVM's flight recorder sees each fsync. */
class FolderStoreTest {
    @TempDir
    private Path folder;

    @Test
    void chunksAndTheirFoldersAreSyncedBeforeTheManifest() throws IOException {
        Path backups = Files.createDirectory(folder.resolve("backups")).toRealPath();
        Path content = Files.writeString(folder.resolve("content"), "rows");
        FolderStore store = new FolderStore(backups);

        try (Recording syncs = startRecording()) {
            store.put("monday", "code/chunk", content);
            store.put("monday", Manifest.FILE, content);

            assertThat(synced(syncs, backups))
                    .containsExactly(
                            "",
                            "monday",
                            "monday/code/chunk.part",
                            "monday/code",
                            "monday/manifest.json.part",
                            "monday");
        }
    }

    @Test
    void theLossOfTheManifestIsSyncedWhenABackupIsDeleted() throws IOException {
        Path backups = Files.createDirectory(folder.resolve("backups")).toRealPath();
        FolderStore store = new FolderStore(backups);
        store.put("monday", Manifest.FILE, Files.writeString(folder.resolve("content"), "{}"));

        try (Recording syncs = startRecording()) {
            store.delete("monday");

            assertThat(synced(syncs, backups)).containsExactly("monday");
        }
    }

    private static Recording startRecording() {
        Recording recording = new Recording();
        recording.enable("jdk.FileForce").withThreshold(Duration.ZERO);
        recording.start();
        return recording;
    }

    private List<String> synced(Recording recording, Path below) throws IOException {
        recording.stop();
        Path events = folder.resolve("events.jfr");
        recording.dump(events);
        return RecordingFile.readAllEvents(events).stream()
                .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                .map(event -> Path.of(event.getString("path")))
                .filter(path -> path.startsWith(below))
                .map(path -> below.relativize(path).toString())
                .toList();
    }
}
