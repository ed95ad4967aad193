package org.morphogen.coordinator.cluster.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.TestSnapshots;
import org.morphogen.coordinator.cluster.transfer.MissingSnapshots.Served;
import org.morphogen.hash.Bytes32;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** A coordinator takes snapshots from another one, over the network. */
class MissingSnapshotsTest {
    @TempDir
    Path folder;

    private SnapshotDirectory snapshot;
    private Server other;

    @BeforeEach
    void start() throws IOException {
        snapshot = TestSnapshots.write(folder.resolve("theirs"), "monday", 7);
        other = GrpcServers.server(
                        Endpoint.parse("127.0.0.1:0"),
                        TlsSettings.NONE,
                        List.of(new SnapshotEndpoint(new SnapshotLibrary(folder.resolve("theirs")))),
                        List.of(),
                        Thread::startVirtualThread)
                .start();
        Files.createDirectories(folder.resolve("ours"));
    }

    @AfterEach
    void stop() {
        GrpcServers.stop(other, Duration.ofSeconds(1));
    }

    @Test
    void aMissingSnapshotIsTakenUnderItsName() {
        take(other.getPort());

        assertWhole(folder.resolve("ours/monday"));
    }

    @Test
    void anotherSnapshotOfThatNameStays() {
        SnapshotDirectory before = TestSnapshots.write(folder.resolve("ours"), "monday", 8);

        take(other.getPort());

        assertThat(SnapshotDirectory.open(before.folder()).digest()).isEqualTo(before.digest());
        assertWhole(folder.resolve("ours/monday-" + snapshot.digest().brief()));
    }

    /** As after a coordinator that was stopped while it took a snapshot. */
    @Test
    void whatHasComeInPartIsStillMissing() throws IOException {
        Path begun = Files.createDirectories(folder.resolve("ours/monday.fetching"));
        Files.copy(snapshot.folder().resolve(Manifest.FILE), begun.resolve(Manifest.FILE));

        assertThat(new SnapshotLibrary(folder.resolve("ours")).has(snapshot.digest()))
                .isFalse();
        take(other.getPort());

        assertWhole(folder.resolve("ours/monday"));
        assertThat(begun).doesNotExist();
    }

    @Test
    void oneThatNobodyHasKeepsNoOtherBack() {
        take(other.getPort(), new Served("lost", Bytes32.ZERO), new Served("monday", snapshot.digest()));

        assertWhole(folder.resolve("ours/monday"));
    }

    private void assertWhole(Path taken) {
        SnapshotDirectory ours = SnapshotDirectory.open(taken);
        assertThat(ours.digest()).isEqualTo(snapshot.digest());
        ours.verify(SnapshotDirectory.Progress.SILENT);
    }

    private void take(int port) {
        take(port, new Served("monday", snapshot.digest()));
    }

    private void take(int port, Served... served) {
        MissingSnapshots missing = new MissingSnapshots(
                new SnapshotLibrary(folder.resolve("ours")),
                () -> List.of(served),
                () -> List.of(new Endpoint("127.0.0.1", port)),
                to -> GrpcChannels.channel(to, TlsSettings.NONE, Thread::startVirtualThread));
        missing.fetchAll();
    }
}
