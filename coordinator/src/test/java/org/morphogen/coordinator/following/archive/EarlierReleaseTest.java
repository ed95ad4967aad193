package org.morphogen.coordinator.following.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.recording.CompressedBlock;
import org.morphogen.snapshot.BlockInfo;

/** A coordinator reads the block archive of an earlier release, with its headers, access lists and repaired blocks. */
class EarlierReleaseTest {
    private static final Path RELEASES = Path.of("src/test/resources/releases");

    private final BlockChanges withoutHeader = SampleBlocks.tracedWithoutHeader(SampleBlocks.BASE);
    private final BlockChanges traced = SampleBlocks.traced(withoutHeader.block());
    private final BlockChanges orphaned = SampleBlocks.listed(traced.block(), 1);
    private final BlockChanges listed = SampleBlocks.listed(traced.block(), 2);
    private final BlockChanges repaired = SampleBlocks.repaired(listed.block());

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
    void everyBlockIsReadWholeAndTheArchiveGoesOn(String release) throws IOException {
        copy(RELEASES.resolve(release));
        BlockArchive archive = new BlockArchive(folder);

        assertThat(archive.oldest()).hasValue(withoutHeader.block().number());
        assertHolds(archive, List.of(withoutHeader, traced, listed, repaired));

        BlockChanges next = SampleBlocks.listed(repaired.block(), 3);
        archive.add(next);
        assertHolds(new BlockArchive(folder), List.of(withoutHeader, traced, listed, repaired, next));
    }

    /** Records this version's archive. CONTRIBUTING.md says when. */
    @Test
    @EnabledIfSystemProperty(named = "record.release", matches = ".+")
    @Tag("record")
    void record() throws IOException {
        Path release = RELEASES.resolve(System.getProperty("record.release"));
        assertThat(release)
                .as("An archive is only added to. Delete it to record it again.")
                .doesNotExist();
        BlockArchive archive = new BlockArchive(release);
        for (BlockChanges block : List.of(withoutHeader, traced, orphaned, listed, SampleBlocks.incomplete(repaired))) {
            archive.add(block);
        }
        archive.replace(repaired);
    }

    private static void assertHolds(BlockArchive archive, List<BlockChanges> chain) {
        assertThat(archive.chain())
                .containsExactlyElementsOf(
                        chain.stream().map(BlockChanges::block).toList());
        BlockInfo parent = SampleBlocks.BASE;
        for (BlockChanges block : chain) {
            assertThat(archive.after(parent)).contains(block);
            assertThat(archive.packedAfter(parent).map(CompressedBlock::changes))
                    .contains(block);
            parent = block.block();
        }
    }

    private void copy(Path release) throws IOException {
        try (Stream<Path> files = Files.walk(release)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = folder.resolve(release.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
    }
}
