package org.morphogen.node.pull;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.Waits;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.disk.UnfinishedDiskFile;
import org.morphogen.node.disk.UnfinishedFile;
import org.morphogen.node.fixture.FileParts;
import org.morphogen.node.fixture.FullDisk;
import org.morphogen.node.fixture.Latches;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.server.part.ChunkParts;
import org.morphogen.snapshot.ChunkDigest;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/** Chunks that come in parts, from coordinators that fail in many ways. */
@Tag("slow")
class ChunkDownloaderFaultsTest {
    private static final ChunkId CHUNK = new ChunkId("t", 0, 0);
    /** With rows of this size a part has 2 MiB. */
    private static final int ROW_BYTES = 2064;

    private static final int PARTS = 7;
    private static final int BYTES = (PARTS * 1024 - 100) * ROW_BYTES;
    /** For coordinators that are silent. */
    private static final Duration SHORT = Duration.ofSeconds(3);

    @TempDir
    private Path folder;

    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private final byte[] rows = new byte[BYTES];
    private FileParts first;
    private FileParts second;
    private SnapshotServer firstServer;
    private SnapshotServer secondServer;
    private ChunkDownloader.Target target;

    @BeforeEach
    void serveChunk() throws IOException {
        new Random(1).nextBytes(rows);
        // Parts that pack well, that pack a little, and that do not pack.
        Arrays.fill(rows, 0, BYTES / 3, (byte) 7);
        Path served = folder.resolve("served");
        Path file = served.resolve(CHUNK.fileName());
        Files.createDirectories(file.getParent());
        Files.write(file, rows);
        first = new FileParts(served, ROW_BYTES);
        second = new FileParts(served, ROW_BYTES);
        firstServer = new SnapshotServer(served, first);
        secondServer = new SnapshotServer(served, second);
        Path complete = folder.resolve("node").resolve(CHUNK.fileName());
        target = new ChunkDownloader.Target(
                CHUNK,
                new ChunkParts(ROW_BYTES, BYTES),
                ChunkDigest.of(file, ROW_BYTES),
                complete.resolveSibling("chunk.part"),
                complete,
                Replicas.NONE);
    }

    @AfterEach
    void stop() {
        firstServer.close();
        secondServer.close();
        executor.shutdownNow();
    }

    @Test
    void eachPartLeavesOneCoordinatorOnce() {
        pull(firstServer, secondServer);

        assertComplete();
        assertThat(first.given().size() + second.given().size()).isEqualTo(PARTS);
    }

    @Test
    void onlyTheWrongPartIsFetchedAgain() {
        AtomicInteger wrong = new AtomicInteger();
        first.misbehave((part, data) -> {
            if (part == 3 && wrong.getAndIncrement() == 0) {
                data[data.length - 1] ^= 1;
            }
            return data;
        });

        pull(firstServer);

        assertComplete();
        assertThat(first.given())
                .hasSize(PARTS + 1)
                .filteredOn(part -> part == 3)
                .hasSize(2);
    }

    @Test
    void aCoordinatorWithWrongRowsIsNamed() {
        first.misbehave((part, data) -> new byte[data.length]);

        assertThatThrownBy(() -> pull(firstServer))
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(FailureReason.PARTY_MISBEHAVES))
                .hasMessageContaining(firstServer.endpoint().toString())
                .hasMessageContaining(CHUNK.fileName())
                .hasMessageContaining("checksum");
        assertThat(target.complete()).doesNotExist();
    }

    @Test
    void othersGiveWhatASilentCoordinatorKeepsBack() {
        CountDownLatch end = new CountDownLatch(1);
        first.misbehave((part, data) -> {
            Latches.await(end);
            return data;
        });

        pull(SHORT, UnfinishedDiskFile::open, firstServer, secondServer);

        end.countDown();
        assertComplete();
        assertThat(Set.copyOf(second.given()))
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, PARTS).boxed().toList());
    }

    @Test
    void othersGiveWhatALostConnectionCutOff() {
        first.misbehave((part, data) -> {
            executor.execute(firstServer::close);
            return data;
        });

        pull(SHORT, UnfinishedDiskFile::open, firstServer, secondServer);

        assertComplete();
    }

    @Test
    void goesOnAfterARestartWithWhatIsThere() {
        first.misbehave((part, data) -> {
            if (part >= 4) {
                throw FailureReason.UNAVAILABLE.because("stopped");
            }
            return data;
        });
        assertThatThrownBy(() -> pull(firstServer)).hasMessageContaining("stopped");
        first.given().clear();
        first.misbehave((part, data) -> data);

        pull(firstServer);

        assertComplete();
        assertThat(first.given()).containsExactlyInAnyOrder(4, 5, 6);
    }

    @Test
    void fetchesWhatWasDamagedOnThisDisk() throws IOException {
        Files.createDirectories(target.part().getParent());
        Files.write(target.part(), rows);
        try (RandomAccessFile file = new RandomAccessFile(target.part().toFile(), "rw")) {
            file.seek(target.parts().offset(5) + 17);
            file.write(~rows[(int) target.parts().offset(5) + 17]);
        }

        pull(firstServer);

        assertComplete();
        assertThat(first.given()).containsExactly(5);
    }

    @Test
    void aFullDiskEndsTheDownload() {
        assertThatThrownBy(() -> pull(new FullDisk(BYTES / 2), firstServer))
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(FailureReason.STORAGE_FAILED))
                .hasMessageContaining("missing " + BYTES + " bytes")
                .hasMessageContaining("No space left on device");

        pull(firstServer);
        assertComplete();
    }

    private void pull(SnapshotServer... from) {
        pull(UnfinishedDiskFile::open, from);
    }

    private void pull(UnfinishedFile.Opener opener, SnapshotServer... from) {
        pull(Waits.TIMEOUT, opener, from);
    }

    private void pull(Duration timeout, UnfinishedFile.Opener opener, SnapshotServer... from) {
        List<Endpoint> endpoints =
                Arrays.stream(from).map(SnapshotServer::endpoint).toList();
        try (SnapshotSources sources =
                SnapshotSources.open(Bytes32.ZERO, endpoints, TlsSettings.NONE, executor, timeout)) {
            new ChunkDownloader(sources, opener, new ConcurrentHashMap<>()).pull(target);
        }
    }

    private void assertComplete() {
        assertThat(target.complete()).hasBinaryContent(rows);
        assertThat(target.part()).doesNotExist();
    }
}
