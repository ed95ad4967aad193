package org.morphogen.node.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.fixture.FolderArchive;
import org.morphogen.node.disk.GenerationFolder;
import org.morphogen.node.disk.UnfinishedDiskFile;
import org.morphogen.node.fixture.Holder;
import org.morphogen.node.generation.HeldGeneration;
import org.morphogen.snapshot.ChunkId;

/** Opens a folder that {@link HalfCheckpointMain} wrote with the classes of an earlier release. */
class ReleasedDataTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"0.5.0", "0.6.0", "0.7.0", "0.8.0"})
    void aCheckpointThatIsHalfDoneLosesNothing(String release) throws IOException {
        unpack(release);
        GenerationFolder generation = new GenerationFolder(folder.resolve("generations/0000000001"));
        Path unfinished = GenerationFolder.unfinished(generation.checkpointFile(new ChunkId("t", 0, 2)));
        assertThat(unfinished).exists();
        assertThat(generation.checkpointFiles().stream()
                        .map(CheckpointFile::epochOf)
                        .distinct())
                .hasSize(2);

        // The first start builds missing indexes, the second uses them and ends the checkpoints, the third reads those.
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

    @ParameterizedTest
    @ValueSource(strings = {"0.7.0", "0.8.0"})
    void itsParityRepairsACheckpoint(String release) throws IOException {
        unpack(release);
        Path file =
                new GenerationFolder(folder.resolve("generations/0000000001")).checkpointFile(new ChunkId("t", 0, 0));
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);

        var settings = new EpochSettings(HalfCheckpointMain.WINDOW, 1 << 20, 64 << 20, CrashPointListener.NONE);
        try (Holder node = new Holder(0, folder, 16 << 20, UnfinishedDiskFile::open, settings)) {
            node.awaitComplete(1);
            assertThat(digests(node.generations().find(1).orElseThrow()))
                    .isEqualTo(Files.readAllLines(folder.resolve(HalfCheckpointMain.DIGESTS)));
        }
    }

    /** A node rebuilds an index that it cannot read, so its answers would not show that. */
    @ParameterizedTest
    @ValueSource(strings = {"0.6.0", "0.7.0", "0.8.0"})
    void theIndexesOfTheLogAreReadAsTheyAre(String release) throws IOException {
        unpack(release);
        LogFolder log = new LogFolder(folder.resolve("generations/0000000001"));
        List<Long> finished =
                List.copyOf(log.numbers()).subList(0, log.numbers().size() - 1);

        assertThat(finished).isNotEmpty();
        for (long number : finished) {
            LogIndexFile.Opened stored =
                    LogIndexFile.open(log.file(number), id -> id).orElseThrow();
            try (DeltaLogFile file = DeltaLogFile.open(log.file(number))) {
                LogIndex scanned = LogIndex.scan(file);
                assertThat(stored.summary()).isEqualTo(scanned.summary());
                assertThat(scanned.pieces())
                        .isNotEmpty()
                        .allSatisfy((chunk, pieces) ->
                                assertThat(stored.file().pieces(chunk)).contains(pieces));
            }
        }
    }

    /** Records this version's folder. CONTRIBUTING.md says when. */
    @Test
    @EnabledIfSystemProperty(named = "record.release", matches = ".+")
    @Tag("record")
    void record(@TempDir Path work) throws IOException, InterruptedException {
        Process node = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        HalfCheckpointMain.class.getName(),
                        folder.toString(),
                        work.resolve("snapshot").toString())
                .redirectErrorStream(true)
                .start();
        String printed = new String(node.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(node.waitFor()).as(printed).isZero();
        FolderArchive.write(
                folder, _ -> true, Path.of("src/test/resources" + archiveOf(System.getProperty("record.release"))));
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

    private static String archiveOf(String release) {
        return "/half-checkpoint-" + release + ".zip";
    }

    private void unpack(String release) throws IOException {
        try (InputStream archive =
                Objects.requireNonNull(ReleasedDataTest.class.getResourceAsStream(archiveOf(release)))) {
            FolderArchive.read(archive, folder);
        }
    }
}
