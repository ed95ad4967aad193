package org.morphogen.node.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.node.disk.GenerationFolder;
import org.morphogen.node.disk.UnfinishedDiskFile;
import org.morphogen.node.fixture.Holder;
import org.morphogen.node.generation.HeldGeneration;
import org.morphogen.snapshot.ChunkId;

/** Opens a folder that {@link HalfCheckpointMain} wrote with the classes of release 0.5.0. */
class ReleasedDataTest {
    @TempDir
    private Path folder;

    @Test
    void aCheckpointThatIsHalfDoneLosesNothing() throws IOException {
        unpack();
        GenerationFolder generation = new GenerationFolder(folder.resolve("generations/0000000001"));
        Path unfinished = GenerationFolder.unfinished(generation.checkpointFile(new ChunkId("t", 0, 2)));
        assertThat(unfinished).exists();
        assertThat(generation.checkpointFiles().stream()
                        .map(CheckpointFile::epochOf)
                        .distinct())
                .hasSize(2);

        // The first start builds the indexes, the second uses them and ends the checkpoints, the third reads those.
        for (long logBytes : new long[] {64 << 20, 1, 64 << 20}) {
            var settings = new EpochSettings(HalfCheckpointMain.WINDOW, 1 << 20, logBytes, CrashPointListener.NONE);
            try (Holder node = new Holder(0, folder, 16 << 20, UnfinishedDiskFile::open, settings)) {
                node.awaitComplete(1);
                HeldGeneration held = node.generations().find(1).orElseThrow();
                assertThat(digests(held)).isEqualTo(Files.readAllLines(folder.resolve(HalfCheckpointMain.DIGESTS)));
                await().until(held.store().orElseThrow()::isCheckpointed);
            }
            assertThat(unfinished).doesNotExist();
        }
    }

    private static List<String> digests(HeldGeneration held) {
        EpochStore store = held.store().orElseThrow();
        List<String> lines = new ArrayList<>();
        for (KnownEpoch known : store.epochs().window()) {
            assertThat(known.overflow().digest()).isEqualTo(known.epoch().overflow());
            for (ChunkId id : held.assignment().chunks()) {
                lines.add(known.epoch().digest() + " " + id + " "
                        + store.digest(id, known).orElseThrow());
            }
        }
        return lines;
    }

    private void unpack() throws IOException {
        try (ZipInputStream zip = new ZipInputStream(
                Objects.requireNonNull(ReleasedDataTest.class.getResourceAsStream("/half-checkpoint-0.5.0.zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = folder.resolve(entry.getName());
                Files.createDirectories(Objects.requireNonNull(file.getParent()));
                Files.copy(zip, file);
            }
        }
    }
}
