package org.morphogen.node.generation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.fixture.Seeds;
import org.morphogen.node.epoch.EpochStore;
import org.morphogen.node.epoch.LiveChunk;
import org.morphogen.node.fixture.Holder;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.node.memory.ChunkLease;
import org.morphogen.settings.ByteSize;
import org.morphogen.snapshot.ChunkId;

final class ScrubberTest {
    @TempDir
    private Path folder;

    /** One bit changes by itself, as in a failing memory. */
    @Test
    @Tag("slow")
    void aChangedBitIsFoundAndTheChunkLoadedAgain() throws Exception {
        long seed = Seeds.seed();
        SplittableRandom random = new SplittableRandom(seed);
        SyntheticSnapshot snapshot =
                SyntheticSnapshot.make(folder.resolve("snapshot"), 1, new TableSpec("accounts", 64, 3, 1024, 256));
        try (SnapshotServer server = new SnapshotServer(snapshot.folder());
                Holder node = new Holder(0, folder.resolve("node"), 64 << 20);
                Scrubber checker = new Scrubber(node.generations(), new ByteSize(1 << 30))) {
            node.generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
            node.awaitComplete(1);
            HeldGeneration held = node.generations().find(1).orElseThrow();
            ChunkId damaged =
                    snapshot.chunkIds().get(random.nextInt(snapshot.chunkIds().size()));
            flipBit(held.chunk(damaged).orElseThrow(), random);
            assertThat(rows(held, damaged)).as("seed " + seed).isNotEqualTo(snapshot.chunk(damaged));

            checker.start();
            await("the chunk as it was; seed " + seed)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(rows(held, damaged)).isEqualTo(snapshot.chunk(damaged)));
            assertThat(node.generations().damagedChunks()).isEqualTo(1);
            await("the evidence against the memory")
                    .until(() -> node.generations().wrongChunks() == 1);
        }
    }

    /** Otherwise nobody would notice before the node starts again, when other replicas may be gone. */
    @Test
    @Tag("slow")
    void aDamagedFileIsWrittenAgain() throws Exception {
        long seed = Seeds.seed();
        SplittableRandom random = new SplittableRandom(seed);
        SyntheticSnapshot snapshot =
                SyntheticSnapshot.make(folder.resolve("snapshot"), 1, new TableSpec("accounts", 64, 3, 1024, 256));
        try (SnapshotServer server = new SnapshotServer(snapshot.folder());
                Holder node = new Holder(0, folder.resolve("node"), 64 << 20);
                Scrubber checker = new Scrubber(node.generations(), new ByteSize(1 << 30), Duration.ZERO)) {
            node.generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
            node.awaitComplete(1);
            EpochStore store = node.generations().find(1).orElseThrow().store().orElseThrow();
            ChunkId damaged =
                    snapshot.chunkIds().get(random.nextInt(snapshot.chunkIds().size()));
            Path file = file(folder.resolve("node"), damaged);
            byte[] bytes = Files.readAllBytes(file);
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            Files.write(file, bytes);
            for (ChunkId chunk : snapshot.chunkIds()) {
                assertThat(store.checkFile(chunk, 1 << 30)).isEqualTo(!chunk.equals(damaged));
            }

            HeldGeneration held = node.generations().find(1).orElseThrow();
            List<Optional<LiveChunk>> inMemory =
                    snapshot.chunkIds().stream().map(held::chunk).toList();
            checker.start();
            await("the damaged file to be replaced; seed " + seed).until(() -> !Files.exists(file));
            await("a right one").until(() -> store.checkFile(damaged, 1 << 30));
            assertThat(snapshot.chunkIds().stream().map(held::chunk))
                    .as("no chunk in memory is loaded again")
                    .containsExactlyElementsOf(inMemory);
        }
    }

    private static Path file(Path data, ChunkId chunk) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(file -> file.endsWith(chunk.fileName()))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** A leader that does not know which replica is wrong asks both whether their rows have the right seals. */
    @Test
    @Tag("slow")
    void theLeaderCanHaveADamagedChunkTakenAnew() throws Exception {
        long seed = Seeds.seed();
        SplittableRandom random = new SplittableRandom(seed);
        SyntheticSnapshot snapshot =
                SyntheticSnapshot.make(folder.resolve("snapshot"), 1, new TableSpec("accounts", 64, 3, 1024, 256));
        try (SnapshotServer server = new SnapshotServer(snapshot.folder());
                Holder node = new Holder(0, folder.resolve("node"), 64 << 20)) {
            node.generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
            node.awaitComplete(1);
            HeldGeneration held = node.generations().find(1).orElseThrow();
            ChunkId damaged = snapshot.chunkIds().getFirst();
            assertThat(node.generations().renew(1, 0, 1, damaged, true)).isFalse();

            flipBit(held.chunk(damaged).orElseThrow(), random);
            assertThat(node.generations().renew(1, 0, 1, damaged, true))
                    .as("seed " + seed)
                    .isTrue();
            node.awaitComplete(1);
            assertThat(rows(held, damaged)).isEqualTo(snapshot.chunk(damaged));
        }
    }

    @Test
    @Tag("slow")
    void oneAccidentCountsOnceAndRowsThatCameWrongNever() throws Exception {
        SplittableRandom random = new SplittableRandom(Seeds.seed());
        SyntheticSnapshot snapshot =
                SyntheticSnapshot.make(folder.resolve("snapshot"), 1, new TableSpec("accounts", 64, 3, 1024, 256));
        try (SnapshotServer server = new SnapshotServer(snapshot.folder());
                Holder node = new Holder(0, folder.resolve("node"), 64 << 20);
                Scrubber scrubber = new Scrubber(node.generations(), new ByteSize(1 << 30))) {
            HeldGenerations generations = node.generations();
            generations.hold(1, snapshot.assignment(0, 1, server.endpoint()));
            node.awaitComplete(1);
            HeldGeneration held = generations.find(1).orElseThrow();
            ChunkId first = snapshot.chunkIds().getFirst();

            // The audit finds the row before the scrubber has seen the chunk.
            flipBit(held.chunk(first).orElseThrow(), random);
            renew(node, first);
            pass(scrubber, node);
            assertThat(generations.wrongChunks()).as("never seen sound").isZero();

            // The row is as wrong after a reload, as when it is on disk.
            for (int load = 0; load < 2; load++) {
                flipBit(held.chunk(first).orElseThrow(), random);
                pass(scrubber, node);
            }
            renew(node, first);
            pass(scrubber, node);
            assertThat(generations.wrongChunks()).as("wrong on disk too").isZero();

            for (int accident = 1; accident <= 2; accident++) {
                snapshot.chunkIds().forEach(id -> flipBit(held.chunk(id).orElseThrow(), random));
                renew(node, first);
                assertThat(generations.wrongChunks()).isEqualTo(accident);
                pass(scrubber, node);
                pass(scrubber, node);
                assertThat(generations.wrongChunks()).isEqualTo(accident);
            }
        }
    }

    private static void renew(Holder node, ChunkId chunk) {
        assertThat(node.generations().renew(1, 0, 1, chunk, true)).isTrue();
        node.awaitComplete(1);
    }

    private static void pass(Scrubber scrubber, Holder node) throws InterruptedException {
        HeldGeneration held = node.generations().find(1).orElseThrow();
        long faultsBefore = node.generations().wrongChunks();
        for (ChunkId id : held.loaded()) {
            scrubber.check(held, held.chunk(id).orElseThrow(), faultsBefore);
        }
        node.awaitComplete(1);
    }

    private static void flipBit(LiveChunk chunk, SplittableRandom random) {
        try (ChunkLease lease = chunk.lease().orElseThrow()) {
            byte[] rows = new byte[(int) chunk.bytes()];
            lease.rows().read(0, lease.rows().rows(), rows, 0);
            rows[random.nextInt(rows.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            lease.rows().write(ByteBuffer.wrap(rows), 0);
        }
    }

    private static byte[] rows(HeldGeneration held, ChunkId id) {
        LiveChunk chunk = held.chunk(id).orElseThrow();
        try (ChunkLease lease = chunk.lease().orElseThrow()) {
            byte[] rows = new byte[(int) chunk.bytes()];
            lease.rows().read(0, lease.rows().rows(), rows, 0);
            return rows;
        }
    }
}
