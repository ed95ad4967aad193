package org.morphogen.node.generation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.node.disk.UnfinishedDiskFile;
import org.morphogen.node.fixture.Holder;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;

class LoaderFaultsTest {
    private static final long MEMORY_BYTES = 1 << 20;

    @TempDir
    private Path folder;

    private SyntheticSnapshot snapshot;
    private SnapshotServer server;

    @BeforeEach
    void serveSnapshot() {
        snapshot = SyntheticSnapshot.make(folder.resolve("snapshot"), 4, new TableSpec("a", 32, 3, 640, 256));
        server = new SnapshotServer(snapshot.folder());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void loadingLeavesTheCarrierThreadsToCalls() {
        Set<Thread> loaders = ConcurrentHashMap.newKeySet();
        try (Holder node = new Holder(0, folder.resolve("node"), MEMORY_BYTES, path -> {
            loaders.add(Thread.currentThread());
            return UnfinishedDiskFile.open(path);
        })) {
            node.generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
            node.awaitComplete(1);

            assertThat(loaders).isNotEmpty().noneMatch(Thread::isVirtual);
        }
    }

    @Test
    void goesOnAfterTheHeapWasTooSmallForAMoment() {
        AtomicInteger failures = new AtomicInteger(20);
        try (Holder node = new Holder(0, folder.resolve("node"), MEMORY_BYTES, path -> {
            if (failures.getAndDecrement() > 0) {
                throw new OutOfMemoryError("as a full heap does");
            }
            return UnfinishedDiskFile.open(path);
        })) {
            node.generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));

            node.awaitComplete(1);

            node.awaitNoProblem(1);
            assertThat(node.budget().usedBytes()).isEqualTo(snapshot.bytes());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "\"chunks\" : [ null ]", "\"sources\" : [ null ]", "\"table\" : \"../../x\""})
    @Tag("slow")
    void aDamagedAssignmentStopsNeitherTheNodeNorOtherGenerations(String damage) throws IOException {
        try (Holder node = new Holder(0, folder.resolve("node"), MEMORY_BYTES)) {
            node.generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
            node.generations().hold(1, snapshot.assignment(0, 2, server.endpoint()));
            node.awaitComplete(1);
            node.awaitComplete(2);
        }
        Path assignment = folder.resolve("node/generations/0000000001/held.json");
        // As in a folder of 0.6.0.
        Files.delete(assignment.resolveSibling("held.json.copy"));
        Files.writeString(assignment, damaged(Files.readString(assignment), damage));

        try (Holder node = new Holder(0, folder.resolve("node"), MEMORY_BYTES)) {
            node.awaitComplete(2);
            assertThat(node.generations().numbers()).containsExactly(2L);
            node.generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
            node.awaitComplete(1);
        }
    }

    @Test
    void aClosedNodeStartsNothingInItsFolder() {
        Holder node = new Holder(0, folder.resolve("node"), MEMORY_BYTES);
        node.generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
        node.awaitComplete(1);
        node.close();

        assertThatThrownBy(() -> node.generations().hold(1, snapshot.assignment(0, 2, server.endpoint())))
                .hasMessageContaining("stopping");
        assertThatThrownBy(() -> node.generations().drop(1, 0, 1)).hasMessageContaining("stopping");
        assertThat(node.generations().numbers()).isEmpty();
        assertThat(node.budget().usedBytes()).isZero();
        assertThat(folder.resolve("node/generations/0000000001/held.json")).exists();
        assertThat(folder.resolve("node/generations/0000000002")).doesNotExist();
    }

    @Test
    void aDamagedTermDoesNotStopTheNode() throws IOException {
        Files.createDirectories(folder.resolve("node"));
        Files.writeString(folder.resolve("node/term.json"), "null");

        try (Holder node = new Holder(0, folder.resolve("node"), MEMORY_BYTES)) {
            node.generations().requireLeader(7, 0);
            assertThatThrownBy(() -> node.generations().requireLeader(6, 0)).hasMessageContaining("term");
        }
    }

    /** Replaces the whole file, or the value of one field. */
    private static String damaged(String json, String damage) {
        if (!damage.contains(":")) {
            return damage;
        }
        String field = damage.substring(0, damage.indexOf(' '));
        String value = damage.substring(damage.indexOf(':') + 2);
        String changed =
                json.replaceFirst(field + ":(\\[[^\\]]*\\]|\"[^\"]*\")", field + ":" + value.replace("\\", ""));
        assertThat(changed).isNotEqualTo(json);
        return changed;
    }
}
