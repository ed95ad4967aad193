package org.morphogen.coordinator.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.building.SnapshotBlock;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.StatePlan;
import org.morphogen.coordinator.building.cuckoo.LoadFactor;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.state.SyntheticState;
import org.morphogen.coordinator.fetch.FaultyWebServer.Answer;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.ManifestCodec;
import org.morphogen.snapshot.SavedEpoch;
import org.morphogen.snapshot.SnapshotDirectory;

@Tag("slow")
class SnapshotFetchTest {
    private static final long SEED = 21;
    private static final String CHUNK = "slot-groups/way-1/chunk-00000.rows";

    @TempDir
    static Path shared;

    @TempDir
    Path folder;

    @BeforeAll
    static void build() throws IOException {
        Path export = Files.write(
                shared.resolve("export"), SyntheticState.random(SEED, 500, 3000).export());
        SnapshotBuilder.build(
                new SnapshotPlan(
                        new SnapshotBlock.WithRootOfState(7, Bytes32.parse("ab".repeat(32))),
                        Optional.of(new StatePlan(TableInput.file(export), Optional.empty(), Optional.empty(), true)),
                        List.of(),
                        Optional.empty(),
                        LoadFactor.DEFAULT,
                        OptionalInt.of(128),
                        1000),
                snapshot(),
                BuildListener.SILENT);
    }

    private static Path snapshot() {
        return shared.resolve("snapshot");
    }

    private static Bytes32 digest() {
        return SnapshotDirectory.open(snapshot()).digest();
    }

    private Path out() {
        return folder.resolve("fetched");
    }

    private SnapshotDirectory fetch(SnapshotAddress from) {
        return new SnapshotFetch(from, out(), Duration.ofMillis(1)).run(digest(), 3, BuildListener.SILENT);
    }

    private void assertFetched() throws IOException {
        assertThat(files(out())).isEqualTo(files(snapshot()));
        try (Stream<Path> left = Files.list(folder)) {
            assertThat(left).containsExactly(out());
        }
    }

    private static Map<String, Bytes32> files(Path folder) throws IOException {
        Map<String, Bytes32> files = new HashMap<>();
        try (Stream<Path> inside = Files.walk(folder)) {
            for (Path file : inside.filter(Files::isRegularFile).toList()) {
                files.put(folder.relativize(file).toString(), Sha256.of(file));
            }
        }
        return files;
    }

    private static long bytes() {
        return SnapshotDirectory.open(snapshot()).manifest().matrixBytes();
    }

    @Test
    void pathsAndUrlsLeadToTheSameSnapshot() throws IOException {
        try (FaultyWebServer server = new FaultyWebServer(snapshot(), (file, request, length) -> Answer.GOOD)) {
            for (String address : List.of(
                    snapshot().toString(),
                    snapshot().toUri().toString(),
                    server.address().toString())) {
                assertThat(SnapshotFetch.fetch(address, digest(), out(), 4, BuildListener.SILENT)
                                .digest())
                        .as(address)
                        .isEqualTo(digest());
                assertFetched();
                WorkFolder.remove(out());
            }
        }
    }

    /** Without them, lookups of these keys would say that there is nothing. */
    @Test
    void keysWithoutARowComeToo() throws IOException {
        Path crowded = folder.resolve("crowded");
        SnapshotFetch.fetch(snapshot().toString(), digest(), crowded, 4, BuildListener.SILENT);
        Files.copy(crowded.resolve(Manifest.FILE), crowded.resolve(Manifest.FIRST_FILE));
        byte[] list = {1, 2, 3};
        Files.write(crowded.resolve(Manifest.OVERFLOW_FILE), list);
        Manifest all = SnapshotDirectory.open(crowded).manifest();
        Files.write(
                crowded.resolve(Manifest.FILE),
                ManifestCodec.encode(new Manifest(
                        all.format(),
                        all.block(),
                        all.renewBlocks(),
                        all.renewAt(),
                        all.sources(),
                        all.tries(),
                        all.tables(),
                        Optional.of(Sha256.of(list)),
                        Optional.of(new SavedEpoch(digest(), 3, Sha256.of(list))))));
        Bytes32 digest = SnapshotDirectory.open(crowded).digest();

        SnapshotFetch.fetch(crowded.toString(), digest, out(), 4, BuildListener.SILENT);
        assertThat(files(out())).isEqualTo(files(crowded));

        WorkFolder.remove(out());
        Files.write(crowded.resolve(Manifest.OVERFLOW_FILE), new byte[] {1, 2, 4});
        assertThatThrownBy(() -> SnapshotFetch.fetch(crowded.toString(), digest, out(), 4, BuildListener.SILENT))
                .hasMessageContaining("overflow does not match the manifest");
        assertThat(out()).doesNotExist();
    }

    /** No byte comes twice from a server that sends parts of files. */
    @Test
    void connectionsThatEndEarlyAreResumed() throws IOException {
        SplittableRandom random = new SplittableRandom(SEED);
        try (FaultyWebServer server = new FaultyWebServer(snapshot(), (file, request, length) -> {
            synchronized (random) {
                return file.equals(Manifest.FILE) ? Answer.GOOD : Answer.cut(random.nextInt(1, 300_000), true);
            }
        })) {
            fetch(server.address());

            assertFetched();
            assertThat(server.sent()).isEqualTo(bytes() + Files.size(snapshot().resolve(Manifest.FILE)));
        }
    }

    @Test
    void serverWithoutRangesIsNoObstacle() throws IOException {
        Set<String> begun = ConcurrentHashMap.newKeySet();
        try (FaultyWebServer server = new FaultyWebServer(
                snapshot(), (file, request, length) -> Answer.cut(begun.add(file) ? length / 2 : length, false))) {
            fetch(server.address());

            assertFetched();
        }
    }

    @Test
    void silentServerIsAskedAgain() throws IOException {
        try (FaultyWebServer server = new FaultyWebServer(
                snapshot(), (file, request, length) -> request == 4 ? Answer.silentAfter(1000) : Answer.GOOD)) {
            fetch(server.impatient());

            assertFetched();
        }
    }

    @Test
    void wrongByteIsRepairedOnceAndThenNamed() throws IOException {
        Set<String> begun = ConcurrentHashMap.newKeySet();
        try (FaultyWebServer server = new FaultyWebServer(
                snapshot(),
                (file, request, length) ->
                        !file.equals(Manifest.FILE) && begun.add(file) ? Answer.wrong(5000) : Answer.GOOD)) {
            fetch(server.address());
            assertFetched();
        }
        WorkFolder.remove(out());
        try (FaultyWebServer liar = new FaultyWebServer(
                snapshot(), (file, request, length) -> file.equals(CHUNK) ? Answer.wrong(7) : Answer.GOOD)) {
            assertFails(liar.address(), FailureReason.SNAPSHOT_INVALID, CHUNK);
        }
        try (FaultyWebServer liar = new FaultyWebServer(snapshot(), (file, request, length) -> Answer.wrong(100))) {
            Files.delete(folder.resolve("fetched.fetching/manifest.json"));
            assertFails(liar.address(), FailureReason.SNAPSHOT_INVALID, "manifest.json has the digest");
        }
    }

    private void assertFails(SnapshotAddress from, FailureReason reason, String message) {
        assertThatThrownBy(() -> fetch(from))
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(reason))
                .hasMessageContaining(message);
        assertThat(out()).doesNotExist();
    }

    /** Another source can finish what one has begun, and damage that a crash has left is repaired. */
    @Test
    void fetchGoesOnWhereAnEarlierOneStopped() throws IOException {
        try (FaultyWebServer server = new FaultyWebServer(
                snapshot(), (file, request, length) -> file.equals(CHUNK) ? Answer.refusal(404) : Answer.GOOD)) {
            assertFails(server.address(), FailureReason.SETTINGS_INVALID, CHUNK + " with HTTP status 404");
        }
        Path begun = folder.resolve("fetched.fetching");
        byte[] damaged = Files.readAllBytes(snapshot().resolve(CHUNK));
        damaged[100] = 1;
        damaged[101] = 2;
        Files.write(begun.resolve(CHUNK + ".part"), damaged);
        long there = 0;
        for (String file : files(begun).keySet()) {
            there += file.endsWith(".rows") ? Files.size(begun.resolve(file)) : 0;
        }
        assertThat(there).isPositive();
        try (FaultyWebServer server = new FaultyWebServer(snapshot(), (file, request, length) -> Answer.GOOD)) {
            fetch(server.address());

            assertFetched();
            assertThat(server.sent()).isEqualTo(bytes() - there);
        }
    }

    @Test
    void wrongAddressLeavesNothing() throws IOException {
        assertFails(
                SnapshotAddress.of(folder.resolve("none").toString()),
                FailureReason.SETTINGS_INVALID,
                "does not exist");
        SnapshotAddress nobody;
        try (FaultyWebServer server = new FaultyWebServer(snapshot(), (file, request, length) -> Answer.GOOD)) {
            nobody = server.address();
        }
        assertFails(nobody, FailureReason.UNAVAILABLE, "Cannot download " + nobody + "manifest.json");
        assertThat(folder).isEmptyDirectory();
    }
}
