package org.morphogen.node.pull;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.Waits;
import org.morphogen.node.fixture.Fault;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

class SmallFileDownloaderTest {
    @TempDir
    private Path folder;

    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private SyntheticSnapshot snapshot;
    private SnapshotServer server;

    @BeforeEach
    void serveSnapshot() {
        snapshot = SyntheticSnapshot.make(folder.resolve("snapshot"), 2, new TableSpec("t", 64, 1, 1024, 1024));
        server = new SnapshotServer(snapshot.folder());
    }

    @AfterEach
    void stop() {
        server.close();
        executor.shutdownNow();
    }

    @ParameterizedTest
    @EnumSource(
            value = Fault.class,
            names = {"CORRUPT", "TOO_LONG", "TOO_SHORT", "WRONG_TOTAL", "GAP", "OVERLAP", "EMPTY_PIECES"})
    void refusesPiecesThatDoNotMakeTheFile(Fault fault) {
        server.misbehave(_ -> fault);

        assertThatThrownBy(() -> manifest(server.endpoint()))
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(FailureReason.PARTY_MISBEHAVES))
                .hasMessageContaining(server.endpoint().toString())
                .hasMessageContaining("manifest.json");
    }

    @ParameterizedTest
    @EnumSource(
            value = Fault.class,
            names = {"CUT", "CORRUPT", "TOO_LONG", "TOO_SHORT", "GAP", "REFUSE"})
    void turnsToTheNextSource(Fault fault) {
        try (SnapshotServer bad = new SnapshotServer(snapshot.folder())) {
            bad.misbehave(_ -> fault);

            assertThat(snapshot.folder().resolve("manifest.json"))
                    .hasBinaryContent(manifest(new Endpoint("127.0.0.1", 1), bad.endpoint(), server.endpoint()));
        }
    }

    @Test
    void stopsACallThatFellSilent() {
        try (SnapshotSources sources = sources(server.endpoint())) {
            server.misbehave(_ -> {
                sleepLong();
                return Fault.NONE;
            });

            assertThatThrownBy(() -> SmallFileDownloader.manifest(sources, Duration.ofMillis(50)))
                    .isInstanceOfSatisfying(
                            MorphogenException.class,
                            failure -> assertThat(failure.reason()).isEqualTo(FailureReason.DEADLINE_PASSED));
        }
    }

    @Test
    void refusesTheManifestOfAnotherSnapshot() {
        SyntheticSnapshot other =
                SyntheticSnapshot.make(folder.resolve("other"), 3, new TableSpec("t", 64, 1, 1024, 1024));
        try (SnapshotServer wrong = new SnapshotServer(other.folder());
                SnapshotSources wrongAlone = sources(wrong.endpoint());
                SnapshotSources both = sources(wrong.endpoint(), server.endpoint())) {
            assertThatThrownBy(() -> SmallFileDownloader.manifest(wrongAlone, Duration.ofSeconds(10)))
                    .hasMessageContaining(
                            "does not belong to snapshot " + snapshot.digest().brief())
                    .hasMessageContaining(wrong.endpoint().toString());
            assertThat(SmallFileDownloader.manifest(both, Duration.ofSeconds(10)))
                    .isEqualTo(Files.readAllBytes(snapshot.folder().resolve("manifest.json")));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void sleepLong() {
        try {
            TimeUnit.SECONDS.sleep(20);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private byte[] manifest(Endpoint... from) {
        try (SnapshotSources sources = sources(from)) {
            return SmallFileDownloader.manifest(sources, Waits.TIMEOUT);
        }
    }

    private SnapshotSources sources(Endpoint... from) {
        return SnapshotSources.open(snapshot.digest(), List.of(from), TlsSettings.NONE, executor);
    }
}
