package org.morphogen.node.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.epoch.Epoch;
import org.morphogen.epoch.Overflow;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.disk.ChunkReader;
import org.morphogen.node.disk.GenerationFolder;
import org.morphogen.node.disk.UnfinishedDiskFile;
import org.morphogen.node.fixture.Chain;
import org.morphogen.node.fixture.Holder;
import org.morphogen.node.fixture.Latches;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.node.layout.SegmentGeometry;
import org.morphogen.node.memory.ChunkMemory;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.ChunkId;

/** Chunks whose file is newer than the epoch of a rewind, and chunks that a node gets late. */
class HeldChunksTest {
    private static final long SEED = Long.getLong("morphogen.seed", 20261125);
    private static final int WINDOW = 6;
    private static final long MEMORY = 64L << 20;

    private static final long LOG_BYTES = 100 << 10;

    @TempDir
    private Path folder;

    private volatile CrashPointListener watch = CrashPointListener.NONE;
    private SyntheticSnapshot snapshot;
    private SnapshotServer server;
    private Chain chain;
    private Holder node;

    @BeforeEach
    void start() {
        snapshot = SyntheticSnapshot.make(
                folder.resolve("snapshot"),
                SEED,
                new TableSpec("narrow", 32, 3, 1280, 256),
                new TableSpec("wide", 1024, 1, 1024, 1024));
        server = new SnapshotServer(snapshot.folder());
        chain = new Chain(snapshot, new SplittableRandom(SEED));
        node = open();
    }

    private Holder open() {
        return new Holder(
                0,
                folder.resolve("node"),
                MEMORY,
                UnfinishedDiskFile::open,
                new EpochSettings(WINDOW, 64 << 20, LOG_BYTES, step -> watch.reached(step)));
    }

    @AfterEach
    void stop() {
        node.close();
        server.close();
    }

    @Test
    @Tag("slow")
    void goingBackEndsAtTheNewestCheckpoint() {
        hold(1, snapshot.chunkIds());
        node.awaitComplete(1);
        apply(40, Set.copyOf(snapshot.chunkIds()));
        await().ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .until(() -> checkpoints() == snapshot.chunkIds().size());
        for (int restart = 0; restart < 6; restart++) {
            Epoch oldest = store().epochs().oldest().epoch();
            store().rewind(oldest.digest());
            chain.rewind(oldest);
            node.close();
            node = open();
            node.awaitComplete(1);
            assertThat(store().epochs().head().epoch()).as("seed %d", SEED).isEqualTo(oldest);
            snapshot.chunkIds().forEach(id -> assertHolds(id, oldest));
        }
        apply(WINDOW, Set.copyOf(snapshot.chunkIds()));
        snapshot.chunkIds().forEach(id -> assertHolds(id, chain.head()));
    }

    @Test
    void aChunkIsNotServedWithoutItsDeltas() {
        for (int behind : new int[] {2, 2 * WINDOW}) {
            List<ChunkId> some = snapshot.chunkIds().subList(0, 3);
            hold(behind, some);
            node.awaitComplete(1);
            apply(behind, Set.copyOf(some));
            hold(behind + 1, snapshot.chunkIds());
            node.awaitProblem(1, "needs its rows from another replica");
            some.forEach(id -> assertHolds(id, chain.head()));
            snapshot.chunkIds().stream().skip(3).forEach(id -> assertAbsentOrRight(id, chain.head()));
            node.close();
            node = open();
            node.awaitProblem(1, "needs its rows from another replica");
            snapshot.chunkIds().stream().skip(3).forEach(id -> assertAbsentOrRight(id, chain.head()));
        }
    }

    /**
     * The chain is rewound to before a delta that was stored without the chunk's piece, just while the chunk is added.
     */
    @Test
    void aChunkIsNotAddedIfADeltaThatItLacksMustBeUndone() throws IOException, InterruptedException {
        ChunkId late = snapshot.chunkIds().getFirst();
        List<ChunkId> others =
                snapshot.chunkIds().subList(1, snapshot.chunkIds().size());
        hold(1, others);
        node.awaitComplete(1);
        apply(3, Set.copyOf(others));
        apply(2, Set.copyOf(snapshot.chunkIds()));
        Epoch fork = chain.epochs().get(1);
        AtomicReference<String> refusal = new AtomicReference<>("");
        EpochStore store = store();
        Thread adding = addAtTheHead(late, refusal);
        synchronized (store) {
            adding.start();
            await().until(() -> adding.getState() == Thread.State.BLOCKED);
            chain.rewind(fork);
            store.rewind(fork.digest());
            apply(2, Set.copyOf(snapshot.chunkIds()));
        }
        adding.join();
        assertThat(refusal.get()).as("seed %d", SEED).contains("omit its rows");
    }

    /** The next generation is built from one block's rows, which are copied while nodes get other chunks. */
    @Test
    void whatIsKeptCanBeCopiedAfterOtherChunksHaveCome() throws IOException, InterruptedException {
        ChunkId late = snapshot.chunkIds().getFirst();
        List<ChunkId> others =
                snapshot.chunkIds().subList(1, snapshot.chunkIds().size());
        hold(1, others);
        node.awaitComplete(1);
        apply(2, Set.copyOf(others));
        Epoch kept = chain.head();
        try (EpochTimeline.Pin pin = store().epochs().keep(kept.number(), kept.mark())) {
            apply(1, Set.copyOf(others));
            AtomicReference<String> refusal = new AtomicReference<>("");
            Thread adding = addAtTheHead(late, refusal);
            adding.start();
            adding.join();
            assertThat(refusal.get()).isEmpty();
            assertThat(store().epochs().oldest().number()).isGreaterThan(kept.number());
            for (ChunkId id : others) {
                assertThat(store().digest(id, pin.epoch())).as("seed %d", SEED).contains(chain.digest(kept, id));
            }
            assertThatThrownBy(() -> store().digest(late, pin.epoch())).hasMessageContaining("can be queried");
        }
    }

    private Thread addAtTheHead(ChunkId id, AtomicReference<String> refusal) throws IOException {
        Epoch head = chain.head();
        Path file = folder.resolve("late");
        Files.write(file, chain.chunk(head, id));
        ChunkGeometry geometry =
                snapshot.manifest().table(id.table()).orElseThrow().geometry();
        ChunkMemory memory = ChunkReader.read(
                file, geometry.rowBytes(), geometry.rows(id.index()), chain.digest(head, id), node.memory());
        SegmentGeometry segments = SegmentGeometry.of(geometry, node.memory().segmentBytes());
        return Thread.ofPlatform().unstarted(() -> {
            try {
                store().addChunk(id, segments, memory, head);
            } catch (MorphogenException e) {
                memory.release();
                refusal.set(e.explain());
            }
        });
    }

    @Test
    void aDeltaNeedsThePiecesOfAllChunksInMemory() {
        hold(1, snapshot.chunkIds());
        node.awaitComplete(1);
        // The set of a caller that read the assignment before a chunk was added.
        Set<ChunkId> before = Set.copyOf(snapshot.chunkIds().subList(0, 3));
        Epoch base = chain.head();
        var delta = chain.next(50);
        assertThatThrownBy(() -> store().apply(delta.only(before), before)).hasMessageContaining("missing");
        assertThat(store().epochs().head().epoch()).isEqualTo(base);
        store().apply(delta, before);
        snapshot.chunkIds().forEach(id -> assertHolds(id, chain.head()));
    }

    @Test
    @Tag("slow")
    void aChunkThatIsRemovedWhileItIsWrittenDoesNotKeepTheLogLong() throws InterruptedException {
        hold(1, snapshot.chunkIds());
        node.awaitComplete(1);
        CountDownLatch writing = new CountDownLatch(1);
        CountDownLatch removed = new CountDownLatch(1);
        watch = step -> {
            if (step == CrashPointListener.Step.CHECKPOINT_NAMED && removed.getCount() > 0) {
                writing.countDown();
                Latches.await(removed);
            }
        };
        apply(20, Set.copyOf(snapshot.chunkIds()));
        writing.await();
        List<ChunkId> others =
                snapshot.chunkIds().subList(1, snapshot.chunkIds().size());
        hold(2, others);
        removed.countDown();
        node.awaitComplete(1);
        apply(100, Set.copyOf(others));
        await().ignoreExceptionsMatching(e -> e instanceof IOException || e instanceof UncheckedIOException)
                .until(() -> logBytes() < 6 * LOG_BYTES);
        others.forEach(id -> assertHolds(id, chain.head()));
    }

    @Test
    void theWindowStaysWhileAChunkIsCopiedThatNeedsLess() throws InterruptedException {
        ChunkId late = snapshot.chunkIds().getFirst();
        Set<ChunkId> wide = Set.of(snapshot.chunkIds().getLast());
        GenerationFolder empty = new GenerationFolder(folder.resolve("empty"));
        empty.create();
        EpochSettings settings = new EpochSettings(WINDOW, 64 << 20, LOG_BYTES, CrashPointListener.NONE);
        CountDownLatch shortened = new CountDownLatch(1);
        try (EpochStore store = EpochStore.open(
                snapshot.base(), snapshot.manifest(), empty, settings, _ -> Overflow.EMPTY, (what, problem) -> {
                    if (what.equals("checkpoint")) {
                        shortened.countDown();
                    }
                })) {
            store.start();
            for (int block = 0; block < 20; block++) {
                store.apply(chain.next(100), wide);
            }
            try (EpochStore.ArrivingChunk arrival = store.arrival(late)) {
                assertThat(arrival.oldest())
                        .as("the test's premise")
                        .isGreaterThan(store.epochs().oldest().number() + 2);
                store.localChunksLoaded(true);
                shortened.await();
            }
        }
        assertThat(empty.path().resolve("deltas-0000000001.log")).doesNotExist();
        try (EpochStore store = EpochStore.open(
                snapshot.base(), snapshot.manifest(), empty, settings, _ -> Overflow.EMPTY, (what, problem) -> {})) {
            assertThat(store.epochs().window()).hasSize(WINDOW);
        }
    }

    private long logBytes() throws IOException {
        long sum = 0;
        for (Path file : files(".log")) {
            sum += Files.size(file);
        }
        return sum;
    }

    private void hold(long version, List<ChunkId> chunks) {
        node.generations().hold(1, snapshot.assignment(0, 1, version, chunks, server.endpoint()));
    }

    private void apply(int blocks, Set<ChunkId> held) {
        for (int block = 0; block < blocks; block++) {
            store().apply(chain.next(20), held);
        }
    }

    private EpochStore store() {
        return node.generations().find(1).orElseThrow().store().orElseThrow();
    }

    private void assertHolds(ChunkId id, Epoch epoch) {
        try (EpochTimeline.Pin pin = store().epochs().pin(epoch.number(), epoch.mark())) {
            assertThat(store().digest(id, pin.epoch()))
                    .as("chunk %s at %s, seed %d", id, epoch, SEED)
                    .contains(chain.digest(epoch, id));
        }
    }

    private void assertAbsentOrRight(ChunkId id, Epoch epoch) {
        if (node.generations().find(1).orElseThrow().chunk(id).isPresent()) {
            assertHolds(id, epoch);
        }
    }

    private long checkpoints() throws IOException {
        return files(".checkpoint").size();
    }

    private List<Path> files(String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(folder.resolve("node"))) {
            return all.filter(path -> path.toString().endsWith(suffix)).toList();
        }
    }
}
