package org.morphogen.coordinator.cluster.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.TestSnapshots;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Sha256;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.SnapshotDirectory;

class SnapshotPartsTest {
    /** Makes chunks of 8 MiB: two parts. */
    private static final int CHUNK_ROWS = 1 << 18;

    private static final ChunkId CHUNK = new ChunkId(TestSnapshots.TABLE, 1, 2);

    @TempDir
    private Path directory;

    @Test
    @Tag("slow")
    void statesDigestsThatTheManifestConfirmsAndGivesTheParts() throws IOException {
        SnapshotDirectory snapshot = TestSnapshots.write(directory, "first", 1, CHUNK_ROWS);
        byte[] rows = Files.readAllBytes(snapshot.path(CHUNK.fileName()));
        SnapshotParts parts = new SnapshotParts(new SnapshotLibrary(directory));

        assertThat(Sha256.of(parts.list(snapshot.digest(), CHUNK).getSha256S().toByteArray()))
                .isEqualTo(snapshot.manifest().tables().getFirst().chunk(1, 2).sha256());
        assertThat(parts.read(snapshot.digest(), CHUNK, 0)).isEqualTo(Arrays.copyOf(rows, 4 << 20));
        assertThat(parts.read(snapshot.digest(), CHUNK, 1)).isEqualTo(Arrays.copyOfRange(rows, 4 << 20, 8 << 20));
    }

    @Test
    void refusesWhatTheSnapshotDoesNotHave() throws IOException {
        SnapshotDirectory snapshot = TestSnapshots.write(directory, "first", 1);
        SnapshotParts parts = new SnapshotParts(new SnapshotLibrary(directory));

        assertRefused(() -> parts.read(snapshot.digest(), CHUNK, 1), FailureReason.REQUEST_INVALID);
        assertRefused(() -> parts.read(snapshot.digest(), CHUNK, -1), FailureReason.REQUEST_INVALID);
        assertRefused(
                () -> parts.list(snapshot.digest(), new ChunkId(TestSnapshots.TABLE, 1, 3)),
                FailureReason.REQUEST_INVALID);
        assertRefused(() -> parts.list(snapshot.digest(), new ChunkId("other", 0, 0)), FailureReason.REQUEST_INVALID);
        Files.write(snapshot.path(CHUNK.fileName()), new byte[4096]);
        assertRefused(() -> parts.list(snapshot.digest(), CHUNK), FailureReason.SNAPSHOT_INVALID);
    }

    private static void assertRefused(Runnable call, FailureReason reason) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(reason));
    }
}
