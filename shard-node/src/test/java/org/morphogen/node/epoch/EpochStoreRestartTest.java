package org.morphogen.node.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.epoch.Delta;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.disk.UnfinishedDiskFile;
import org.morphogen.node.fixture.Chain;
import org.morphogen.node.fixture.Holder;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.node.generation.GenerationProgress;
import org.morphogen.snapshot.ChunkId;

/** What a node knows after a restart: the log, checkpoints, incomplete records at the log's end, and damage. */
class EpochStoreRestartTest {
    private static final long SEED = Long.getLong("morphogen.seed", 20261122);
    private static final int WINDOW = 6;
    private static final long MEMORY = 64L << 20;

    @TempDir
    private Path folder;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private EpochSettings settings = new EpochSettings(WINDOW, 64 << 20, 64 << 20, CrashPointListener.NONE);
    private SyntheticSnapshot snapshot;
    private Chain chain;
    private Holder node;

    @BeforeEach
    void start() {
        snapshot = SyntheticSnapshot.make(
                folder.resolve("snapshot"),
                SEED,
                new TableSpec("narrow", 32, 3, 1280, 256),
                new TableSpec("wide", 1024, 1, 1024, 1024, true));
        chain = new Chain(snapshot, random);
        node = open();
        try (SnapshotServer server = new SnapshotServer(snapshot.folder())) {
            node.generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
            node.awaitComplete(1);
        }
    }

    private Holder open() {
        return new Holder(0, folder.resolve("node"), MEMORY, UnfinishedDiskFile::open, settings);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void restart() {
        node.close();
        node = open();
    }

    @Test
    @Tag("slow")
    void acknowledgedEpochsAreKnownAgain() {
        for (int round = 0; round < 4; round++) {
            apply(5);
            restart();
            node.awaitComplete(1);
            assertHoldsTheWindow();
        }
    }

    @Test
    @Tag("slow")
    void aReorganisationIsRememberedToo() {
        apply(WINDOW);
        for (int round = 0; round < 4; round++) {
            Epoch fork = chain.epochs().get(chain.epochs().size() - 3);
            chain.rewind(fork);
            store().rewind(fork.digest());
            if (round % 2 == 0) {
                apply(4);
            }
            restart();
            node.awaitComplete(1);
            assertThat(store().epochs().head().epoch()).isEqualTo(chain.head());
            assertHolds(chain.head());
            apply(4);
        }
    }

    @Test
    @Tag("slow")
    void checkpointsKeepTheLogShort() throws IOException {
        settings = new EpochSettings(WINDOW, 64 << 20, 200 << 10, CrashPointListener.NONE);
        restart();
        node.awaitComplete(1);
        long largest = 0;
        for (int block = 0; block < 150; block++) {
            store().apply(chain.next(20), held());
            if (block % 10 == 9) {
                await().until(() -> logBytes() < 600 << 10);
            }
            largest = Math.max(largest, logBytes());
        }
        assertThat(largest).isLessThan(1 << 20);
        assertThat(files(".checkpoint")).hasSameSizeAs(snapshot.chunkIds());
        assertThat(files(".rows"))
                .as("files of the snapshot that nothing needs")
                .isEmpty();
        assertHoldsTheWindow();
        restart();
        node.awaitComplete(1);
        assertHoldsTheWindow();
    }

    /** The deltas of the window alone are longer than the limit of the log. */
    @Test
    @Tag("slow")
    void aLongWindowDoesNotMakeEveryBlockWriteAllChunks() throws InterruptedException {
        AtomicInteger written = new AtomicInteger();
        settings = new EpochSettings(20, 64 << 20, 2 << 20, step -> {
            if (step == CrashPointListener.Step.CHECKPOINT_NAMED) {
                written.incrementAndGet();
            }
        });
        restart();
        node.awaitComplete(1);
        long logBytes = 0;
        for (int block = 0; block < 60; block++) {
            Delta delta = chain.next(300);
            logBytes += delta.entryBytes() + 4096;
            store().apply(delta, held());
            // Gives the node time to write chunks, if any are due.
            Thread.sleep(block < 20 ? 0 : 50);
        }
        assertThat(store().stats().deltaBytes()).as("the test's premise").isGreaterThan(2 << 20);
        long rounds = logBytes / (2 << 20) + 1;
        assertThat((long) written.get()).isLessThanOrEqualTo(rounds * held().size());
        assertHoldsTheWindow();
    }

    @Test
    @Tag("slow")
    void anIncompleteEndIsCutOffAndTheRestServed() throws IOException {
        apply(4);
        node.close();
        Path log = files(".log").getLast();
        byte[] whole = Files.readAllBytes(log);
        node = open();
        node.awaitComplete(1);
        apply(1);
        node.close();
        byte[] longer = Files.readAllBytes(log);
        Epoch before = chain.epochs().get(chain.epochs().size() - 2);
        for (int i = 0; i < 12; i++) {
            int cut = whole.length + random.nextInt(longer.length - whole.length);
            Files.write(log, Arrays.copyOf(longer, cut));
            node = open();
            node.awaitComplete(1);
            assertThat(store().epochs().head().epoch())
                    .as("cut at %d, seed %d", cut, SEED)
                    .isEqualTo(before);
            assertHolds(before);
            node.close();
            assertThat(Files.size(log)).isEqualTo(whole.length);
        }
        Files.write(log, longer);
        node = open();
        node.awaitComplete(1);
        assertHoldsTheWindow();
    }

    @Test
    @Tag("slow")
    void damageBeforeTheEndIsReportedAndNothingServed() throws IOException {
        apply(6);
        node.close();
        Path log = files(".log").getLast();
        byte[] sound = Files.readAllBytes(log);
        for (int i = 0; i < 8; i++) {
            byte[] damaged = sound.clone();
            damaged[16 + random.nextInt(sound.length / 2)] ^= (byte) (1 << random.nextInt(8));
            Files.write(log, damaged);
            node = open();
            node.awaitProblem(1, "damaged");
            assertThat(node.generations().find(1).orElseThrow().store()).isEmpty();
            assertThat(Files.readAllBytes(log)).as("nothing is thrown away").isEqualTo(damaged);
            node.close();
        }
        Files.write(log, sound);
        node = open();
        node.awaitComplete(1);
        assertHoldsTheWindow();
    }

    /** The places are the header, the rows and the parity. */
    @ParameterizedTest
    @CsvSource({"9, 1", "5000, 1", "13000, 0"})
    @Tag("slow")
    void aFlippedBitInACheckpointCostsNoRow(int at, int repairs) throws Exception {
        Path file = closeWithCheckpoints();
        flipBit(file, at);
        node = open();
        node.awaitComplete(1);
        assertHoldsTheWindow();
        assertThat(node.generations().damagedChunks()).isEqualTo(repairs);
    }

    @Test
    @Tag("slow")
    void scrubbingFindsDamagedParityAndADeletedFile() throws Exception {
        Path file = closeWithCheckpoints();
        settings = new EpochSettings(WINDOW, 64 << 20, 64 << 20, CrashPointListener.NONE);
        node = open();
        node.awaitComplete(1);
        ChunkId id = snapshot.chunkIds().getFirst();
        flipBit(file, 13_000);
        assertThat(store().checkFile(id, Long.MAX_VALUE)).isFalse();
        await().until(store()::isCheckpointed);
        Files.delete(file);
        assertThat(store().checkFile(id, Long.MAX_VALUE)).isFalse();
        await().until(store()::isCheckpointed);
        assertThat(store().checkFile(id, Long.MAX_VALUE)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"delta", "magic", "file"})
    @Tag("slow")
    void aRestartNeedsNoDeltaThatScrubbingHasFoundDamaged(String lost) throws Exception {
        apply(4);
        assertThat(store().checkLog(Long.MAX_VALUE)).isTrue();
        if (lost.equals("file")) {
            Files.delete(files(".log").getLast());
        } else {
            flipBit(files(".log").getLast(), lost.equals("magic") ? 3 : (int) logBytes() / 3);
        }
        assertThat(store().checkLog(Long.MAX_VALUE)).isFalse();
        apply(WINDOW + 1);
        await().until(store()::isCheckpointed);
        restart();
        node.awaitComplete(1);
        assertHoldsTheWindow();
    }

    private static void flipBit(Path file, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[at] ^= 1;
        Files.write(file, bytes);
    }

    /** Returns the first chunk's checkpoint, which the log can no longer replace. */
    private Path closeWithCheckpoints() throws IOException {
        settings = new EpochSettings(WINDOW, 64 << 20, 100 << 10, CrashPointListener.NONE);
        restart();
        node.awaitComplete(1);
        apply(40);
        await().until(() -> files(".checkpoint").size() == snapshot.chunkIds().size()
                && files("deltas-0000000001.log").isEmpty());
        node.close();
        return files(".checkpoint").getFirst();
    }

    @Test
    @Tag("slow")
    void aCheckpointBeyondRepairIsReportedAndNotServed() throws IOException {
        Path file = closeWithCheckpoints();
        flipBit(file, random.nextInt(4096));
        flipBit(file, 4096 + random.nextInt(4096));
        node = open();
        node.awaitProblem(1, ".checkpoint");
        GenerationProgress progress = node.progress(1);
        assertThat(progress.complete()).isFalse();
        assertThat(progress.problem()).contains("Check the disk");
        assertThat(file).exists();
    }

    @Test
    @Tag("slow")
    void aDeltaThatTheDiskDoesNotTakeIsNotAcknowledged() {
        apply(2);
        Epoch before = chain.head();
        Delta lost = chain.next(10);
        chain.rewind(before);
        node.close();
        AtomicBoolean full = new AtomicBoolean(true);
        settings = new EpochSettings(WINDOW, 64 << 20, 64 << 20, step -> {
            if (step == CrashPointListener.Step.LOG_WRITTEN && full.get()) {
                throw FailureReason.STORAGE_FAILED.because("The disk is full.");
            }
        });
        node = open();
        node.awaitComplete(1);
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> store().apply(lost, held())).hasMessage("The disk is full.");
            assertThat(store().epochs().head().epoch()).isEqualTo(before);
        }
        assertHolds(before);
        node.awaitProblem(1, "blocks: The disk is full.");
        full.set(false);
        apply(2);
        assertThat(node.progress(1).problem()).isEmpty();
        restart();
        node.awaitComplete(1);
        assertHoldsTheWindow();
    }

    @Test
    @Tag("slow")
    void theOverflowThatTheLogNoLongerTellsIsInAFile() throws IOException {
        settings = new EpochSettings(WINDOW, 64 << 20, 100 << 10, CrashPointListener.NONE);
        restart();
        node.awaitComplete(1);
        apply(60);
        await().until(() -> !files("overflow.list").isEmpty() && logBytes() < 300 << 10);
        node.close();
        Path file = files("overflow.list").getFirst();
        byte[] sound = Files.readAllBytes(file);
        byte[] damaged = sound.clone();
        damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
        Files.write(file, damaged);
        node = open();
        node.awaitProblem(1, "(the keys without a row) cannot be recovered");
        node.close();
        Files.delete(file);
        node = open();
        node.awaitProblem(1, "(the keys without a row) cannot be recovered");
        node.close();
        Files.write(file, sound);
        node = open();
        node.awaitComplete(1);
        assertHoldsTheWindow();
    }

    private void apply(int blocks) {
        for (int block = 0; block < blocks; block++) {
            store().apply(chain.next(20), held());
        }
    }

    private Set<ChunkId> held() {
        return Set.copyOf(snapshot.chunkIds());
    }

    private EpochStore store() {
        return node.generations().find(1).orElseThrow().store().orElseThrow();
    }

    private void assertHoldsTheWindow() {
        assertThat(store().epochs().head().epoch()).isEqualTo(chain.head());
        List<Epoch> all = chain.epochs();
        List<Epoch> window = all.subList(Math.max(0, all.size() - settings.windowEpochs()), all.size());
        assertThat(store().epochs().window().reversed().stream().map(KnownEpoch::epoch))
                .isEqualTo(window);
        window.forEach(this::assertHolds);
    }

    private void assertHolds(Epoch epoch) {
        try (EpochTimeline.Pin pin = store().epochs().pin(epoch.number(), epoch.mark())) {
            for (ChunkId id : snapshot.chunkIds()) {
                assertThat(store().digest(id, pin.epoch()))
                        .as("chunk %s at %s, seed %d", id, epoch, SEED)
                        .contains(chain.digest(epoch, id));
            }
        }
        assertThat(node.overflow(1, epoch))
                .as("overflow at %s, seed %d", epoch, SEED)
                .isEqualTo(chain.overflow(epoch));
    }

    private long logBytes() throws IOException {
        long sum = 0;
        for (Path file : files(".log")) {
            sum += sizeOrZero(file);
        }
        return sum;
    }

    private static long sizeOrZero(Path file) throws IOException {
        try {
            return Files.size(file);
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    /** Files may be created and deleted during the search. */
    private List<Path> files(String suffix) throws IOException {
        while (true) {
            try (Stream<Path> all = Files.walk(folder.resolve("node"))) {
                return all.filter(path -> path.toString().endsWith(suffix))
                        .sorted()
                        .toList();
            } catch (UncheckedIOException e) {
                assertThat(e).hasCauseInstanceOf(NoSuchFileException.class);
            }
        }
    }
}
