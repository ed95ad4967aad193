package org.morphogen.node.generation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.fixture.SmallDisk;
import org.morphogen.node.epoch.LiveChunk;
import org.morphogen.node.fixture.FullDisk;
import org.morphogen.node.fixture.Holder;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;

class FullDiskTest {
    private static final long MEMORY_BYTES = 16 << 20;

    @TempDir
    private Path folder;

    private SyntheticSnapshot small;
    private SyntheticSnapshot large;
    private SnapshotServer smallServer;
    private SnapshotServer largeServer;

    @BeforeEach
    void serveSnapshots() {
        small = SyntheticSnapshot.make(folder.resolve("small"), 5, new TableSpec("t", 32, 1, 128, 128));
        large = SyntheticSnapshot.make(folder.resolve("large"), 6, new TableSpec("t", 1024, 1, 2048, 1024));
        smallServer = new SnapshotServer(small.folder());
        largeServer = new SnapshotServer(large.folder());
    }

    @AfterEach
    void stop() {
        smallServer.close();
        largeServer.close();
    }

    @Test
    void goesOnServingReportsTheProblemAndRecoversOnceThereIsRoom() throws IOException {
        FullDisk disk = new FullDisk(100_000);
        try (Holder node = new Holder(0, folder.resolve("node"), MEMORY_BYTES, disk)) {
            fillDisk(node);

            disk.makeRoom();

            node.awaitComplete(2);
        }
    }

    @Test
    void sameOnARealFileSystem() throws IOException {
        try (SmallDisk disk = SmallDisk.mount(folder.resolve("disk"), 1);
                Holder node = new Holder(0, folder.resolve("disk/node"), MEMORY_BYTES)) {
            fillDisk(node);

            disk.resize(8);

            node.awaitComplete(2);
        }
    }

    /** Loads generation 1, and leaves generation 2 without disk space. */
    private void fillDisk(Holder node) throws IOException {
        node.generations().hold(1, small.assignment(0, 1, smallServer.endpoint()));
        node.awaitComplete(1);
        node.generations().hold(1, large.assignment(0, 2, largeServer.endpoint()));
        node.awaitProblem(2, "No space left on device");

        assertThat(node.progress(2).problem())
                .contains("bytes of " + node.directory().generation(2).path())
                .contains("Check the disk");
        // Chunks load beside each other, and the one whose failure was reported need not be the first.
        assertThat(large.chunkIds())
                .as("a part file is kept")
                .anySatisfy(chunk -> assertThat(node.directory().generation(2).partFile(chunk))
                        .isNotEmptyFile());
        assertThat(node.progress(2).chunksReady()).isZero();
        node.generations()
                .find(1)
                .orElseThrow()
                .chunk(small.chunkIds().getFirst())
                .flatMap(LiveChunk::lease)
                .orElseThrow()
                .close();
        assertThat(node.progress(1).complete()).isTrue();
    }
}
