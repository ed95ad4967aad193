package org.morphogen.node.pull;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.disk.UnfinishedDiskFile;
import org.morphogen.node.fixture.Fault;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.server.part.ChunkParts;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.transport.Backoff;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

class ChunkDownloaderTest {
    private static final ChunkId CHUNK = new ChunkId("t", 0, 0);

    @TempDir
    private Path folder;

    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private SyntheticSnapshot snapshot;
    private SnapshotServer server;
    private ChunkDownloader.Target target;

    @BeforeEach
    void serveSnapshot() {
        snapshot = SyntheticSnapshot.make(folder.resolve("snapshot"), 2, new TableSpec("t", 64, 1, 1024, 1024));
        server = new SnapshotServer(snapshot.folder());
        Path complete = folder.resolve("node").resolve(CHUNK.fileName());
        target = new ChunkDownloader.Target(
                CHUNK,
                new ChunkParts(64, snapshot.bytes()),
                snapshot.entry(CHUNK).sha256(),
                complete.resolveSibling("chunk.part"),
                complete,
                Replicas.NONE);
    }

    @AfterEach
    void stop() {
        server.close();
        executor.shutdownNow();
    }

    @Test
    void pullsAChunk() {
        pull(server.endpoint());

        assertComplete();
    }

    @Test
    void asksForNothingWhenThePartFileIsWhole() throws IOException {
        writePart(snapshot.chunk(CHUNK));

        pull(server.endpoint());

        assertComplete();
        assertThat(server.requestsFor(".rows")).isEmpty();
    }

    @Test
    void startsOverWhenThePartFileHasWrongBytes() throws IOException {
        writePart(new byte[5000]);

        pull(server.endpoint());

        assertComplete();
    }

    @Test
    void startsOverWhenThePartFileIsTooLong() throws IOException {
        writePart(new byte[(int) snapshot.bytes() + 1]);

        pull(server.endpoint());

        assertComplete();
    }

    @Test
    void turnsToTheNextSource() {
        try (SnapshotServer refusing = new SnapshotServer(snapshot.folder())) {
            refusing.misbehave(_ -> Fault.REFUSE);

            pull(new Endpoint("127.0.0.1", 1), refusing.endpoint(), server.endpoint());
        }

        assertComplete();
    }

    @Test
    void namesASourceWhoseChecksumsAreOfOtherRows() {
        SyntheticSnapshot other =
                SyntheticSnapshot.make(folder.resolve("other"), 3, new TableSpec("t", 64, 1, 1024, 1024));
        try (SnapshotServer wrong = new SnapshotServer(other.folder())) {
            assertThatThrownBy(() -> pull(wrong.endpoint()))
                    .isInstanceOfSatisfying(
                            MorphogenException.class,
                            failure -> assertThat(failure.reason()).isEqualTo(FailureReason.PARTY_MISBEHAVES))
                    .hasMessageContaining(wrong.endpoint().toString())
                    .hasMessageContaining(CHUNK.fileName());
        }
        assertThat(target.complete()).doesNotExist();
    }

    @Test
    void saysWhenNoSourceIsKnown() {
        assertThatThrownBy(() -> pull()).hasMessageContaining("No coordinator is known");
    }

    @Test
    void backoffDoublesUpToItsLongest() {
        Backoff backoff = new Backoff(Duration.ofMillis(10), Duration.ofMillis(35));

        assertThat(List.of(1, 2, 3, 1000))
                .extracting(n -> backoff.after(n).toMillis())
                .containsExactly(10L, 20L, 35L, 35L);
    }

    private void writePart(byte[] bytes) throws IOException {
        Files.createDirectories(target.part().getParent());
        Files.write(target.part(), bytes);
    }

    private void pull(Endpoint... from) {
        try (SnapshotSources sources = sources(from)) {
            new ChunkDownloader(sources, UnfinishedDiskFile::open, new ConcurrentHashMap<>()).pull(target);
        }
    }

    private SnapshotSources sources(Endpoint... from) {
        return SnapshotSources.open(snapshot.digest(), List.of(from), TlsSettings.NONE, executor);
    }

    private void assertComplete() {
        assertThat(target.complete()).hasBinaryContent(snapshot.chunk(CHUNK));
        assertThat(target.part()).doesNotExist();
    }
}
