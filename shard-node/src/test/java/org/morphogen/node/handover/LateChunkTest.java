package org.morphogen.node.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.epoch.CheckpointFile;
import org.morphogen.node.epoch.CrashPointListener;
import org.morphogen.node.fixture.DonorProxy;
import org.morphogen.node.fixture.Fault;
import org.morphogen.node.fixture.Latches;
import org.morphogen.node.fixture.QueryNode;
import org.morphogen.snapshot.ChunkId;

/**
 * Chunks that a node gets while it is already at the head, because they were assigned late or their files are damaged.
 */
class LateChunkTest {
    private static final long SEED = Long.getLong("morphogen.seed", 20261203);

    /** Epochs from the last delta on that was stored without the pieces of late chunks. */
    private static final int WINDOW_AFTERWARDS = 5;

    @TempDir
    private Path folder;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private Pair pair;
    private List<ChunkId> first;

    @BeforeEach
    void start() {
        pair = new Pair(folder, SEED);
        first = pair.snapshot().chunkIds().subList(0, 5);
    }

    @AfterEach
    void stop() {
        pair.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3 * Pair.WINDOW})
    @Tag("slow")
    void aNodeIsAssignedMoreChunks(int behind) {
        pair.hold(1, first);
        pair.receiver().holder().awaitComplete(1);
        pair.leader().blocks(behind, pair.donorStore(), pair.receiverStore());
        pair.hold(2, pair.snapshot().chunkIds());
        pair.awaitWantsReplica();
        pair.leader().blocks(2, pair.donorStore(), pair.receiverStore());
        first.forEach(id ->
                pair.assertHolds(pair.receiver(), id, pair.leader().chain().head()));
        pair.recover(pair.leader().donors(pair.donor().endpoint()));
        pair.leader().blocks(2, pair.donorStore(), pair.receiverStore());
        pair.awaitComplete();
        pair.assertHoldsItsWindow(pair.receiver(), Math.min(5, Pair.WINDOW));
        pair.leader().blocks(3, pair.donorStore(), pair.receiverStore());
        pair.stopReceiver();
        pair.startReceiver();
        pair.awaitComplete();
        pair.assertHoldsItsWindow(pair.receiver(), 1);
    }

    @Test
    @Tag("slow")
    void missingSourcesDoNotDelayCopiesFromReplicas() throws IOException {
        pair.hold(1, first);
        pair.receiver().holder().awaitComplete(1);
        pair.leader().blocks(3, pair.donorStore(), pair.receiverStore());
        pair.stopReceiver();
        for (Path file : pair.receiverFiles(".rows")) {
            Files.delete(file);
        }
        pair.server().misbehave(file -> file.endsWith(".rows") ? Fault.CUT : Fault.NONE);
        pair.startReceiver();
        pair.hold(2, pair.snapshot().chunkIds());
        pair.recover(pair.leader().donors(pair.donor().endpoint()));
        int late = pair.snapshot().chunkIds().size() - first.size();
        await().until(() -> pair.status().getChunksReady() == late);
        pair.server().misbehave(_ -> Fault.NONE);
        pair.awaitComplete();
        Epoch head = pair.leader().chain().head();
        pair.snapshot().chunkIds().forEach(id -> pair.assertHolds(pair.receiver(), id, head));
    }

    @Test
    @Tag("slow")
    void theLogStaysShortWhileAChunkIsWanted() throws IOException {
        pair.hold(1, first);
        pair.receiver().holder().awaitComplete(1);
        pair.leader().blocks(3, pair.donorStore(), pair.receiverStore());
        pair.hold(2, pair.snapshot().chunkIds());
        pair.awaitWantsReplica();
        pair.outgrowTheLog(pair.receiverStore());
        assertThat(pair.receiverFiles("0000000001.log")).isEmpty();
        pair.recover(pair.leader().donors(pair.donor().endpoint()));
        pair.awaitComplete();
        pair.assertHoldsItsWindow(pair.receiver(), Pair.WINDOW);
    }

    @Test
    @Tag("slow")
    void checkpointsBeyondRepairAreCopiedFromAReplica() throws IOException {
        pair.holdSnapshot();
        pair.outgrowTheLog(pair.receiverStore());
        pair.stopReceiver();
        List<Path> files = pair.receiverFiles(".checkpoint");
        for (int i = 0; i < files.size(); i += 2) {
            try (RandomAccessFile file = new RandomAccessFile(files.get(i).toFile(), "rw")) {
                // A flipped bit in every sector is more than parity can rebuild.
                long first = random.nextInt(256);
                for (long at = first; at < file.length(); at += 4096) {
                    file.seek(at);
                    int old = file.read();
                    file.seek(at);
                    file.write(old ^ (1 << random.nextInt(8)));
                }
            }
        }
        pair.startReceiver();
        pair.awaitWantsReplica();
        // Chunks with intact files are served nevertheless.
        pair.receiver().holder().awaitProblem(1, "Check the disk");
        int sound = files.size() / 2;
        await().until(() -> pair.status().getChunksReady() == sound);
        assertThat(pair.status().getMissingChunksCount())
                .as("chunks that the leader finds other replicas for")
                .isEqualTo(files.size() - sound);
        pair.leader().blocks(3, pair.donorStore(), pair.receiverStore());
        pair.recover(pair.leader().donors(pair.donor().endpoint()));
        pair.awaitComplete();
        pair.assertHoldsItsWindow(pair.receiver(), Pair.WINDOW);
        pair.stopReceiver();
        pair.startReceiver();
        pair.awaitComplete();
        pair.assertHoldsItsWindow(pair.receiver(), 1);
    }

    /** The chunk is copied at an epoch that is undone before the copy ends, or at one that stays. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    @Tag("slow")
    void theChainIsRewoundWhileAChunkIsCopied(int back) throws InterruptedException {
        pair.hold(1, first);
        pair.receiver().holder().awaitComplete(1);
        pair.leader().blocks(10, pair.donorStore(), pair.receiverStore());
        pair.hold(2, pair.snapshot().chunkIds());
        pair.awaitWantsReplica();
        // The first of these deltas is the first that is stored with the pieces of late chunks.
        pair.leader().blocks(2, pair.donorStore(), pair.receiverStore());
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        AtomicBoolean held = new AtomicBoolean();
        try (DonorProxy proxy = new DonorProxy(pair.donor().endpoint())) {
            proxy.tamper((index, part, to) -> {
                if (index == 1 && held.compareAndSet(false, true)) {
                    begun.countDown();
                    Latches.await(goOn);
                }
                to.onNext(part);
            });
            pair.recover(pair.leader().donors(proxy.endpoint()));
            begun.await();
            Epoch left = pair.leader().chain().head();
            pair.leader().rewind(back, pair.donorStore());
            boolean followed = rewindReceiver(pair.leader().chain().head());
            pair.leader().blocks(3, pair.donorStore());
            if (!followed) {
                pair.recover(pair.leader()
                        .restartAt(pair.donorStore(), left, pair.donor().endpoint()));
            }
            pair.leader().catchUp(pair.receiverStore());
            goOn.countDown();
            pair.awaitComplete();
            // The last two blocks were stored with the pieces of all chunks.
            assertThat(followed || back > 2).as("back %d, seed %d", back, SEED).isTrue();
        }
        Epoch head = pair.leader().chain().head();
        pair.snapshot().chunkIds().forEach(id -> pair.assertHolds(pair.receiver(), id, head));
        pair.leader().blocks(2, pair.donorStore(), pair.receiverStore());
        pair.stopReceiver();
        pair.startReceiver();
        copyUnusableChunksAgain();
        pair.assertHoldsItsWindow(pair.receiver(), 1);
    }

    @Test
    @Tag("slow")
    void aChunkOnDiskAtAnUndoneEpochIsWrittenAgain() {
        copyAtAnEpochThatIsUndone();
        await().until(() -> pair.receiverFiles(".checkpoint").stream()
                .map(CheckpointFile::epochOf)
                .allMatch(pair.leader().chain().epochs()::contains));
        pair.donor().close();
        pair.stopReceiver();
        pair.startReceiver();
        pair.awaitComplete();
        pair.assertHoldsItsWindow(pair.receiver(), WINDOW_AFTERWARDS);
    }

    /** The chunk is copied again, and the other chunks can be queried at all epochs as before. */
    @Test
    @Tag("slow")
    void aFileOfAnEpochThatIsUndoneDoesNotShortenTheWindow() {
        copyAtAnEpochThatIsUndone(step -> {
            if (step == CrashPointListener.Step.CHECKPOINT_BEGUN) {
                throw FailureReason.STORAGE_FAILED.because("No space is left.");
            }
        });
        pair.receiver().holder().awaitProblem(1, "No space");
        pair.stopReceiver();
        pair.watch(CrashPointListener.NONE);
        pair.startReceiver();
        pair.awaitWantsReplica();
        assertThat(pair.receiverStore().epochs().window()).hasSizeGreaterThanOrEqualTo(WINDOW_AFTERWARDS);
        pair.recover(pair.leader().donors(pair.donor().endpoint()));
        pair.awaitComplete();
        pair.assertHoldsItsWindow(pair.receiver(), WINDOW_AFTERWARDS);
    }

    private void copyAtAnEpochThatIsUndone() {
        copyAtAnEpochThatIsUndone(CrashPointListener.NONE);
    }

    /** Copies some chunks from a node that knows only the head, and then rewinds the chain. */
    private void copyAtAnEpochThatIsUndone(CrashPointListener afterwards) {
        pair.hold(1, first);
        pair.receiver().holder().awaitComplete(1);
        pair.leader().blocks(10, pair.donorStore(), pair.receiverStore());
        pair.hold(2, pair.snapshot().chunkIds());
        pair.awaitWantsReplica();
        // The first of these deltas is the first that is stored with the pieces of all chunks.
        pair.leader().blocks(3, pair.donorStore(), pair.receiverStore());
        try (QueryNode second = pair.another("second")) {
            pair.bringToHead(second, pair.leader().chain().head());
            pair.recover(pair.leader().donors(second.endpoint()));
            pair.awaitComplete();
        }
        pair.watch(afterwards);
        pair.leader().rewind(2, pair.donorStore(), pair.receiverStore());
        pair.leader().blocks(3, pair.donorStore(), pair.receiverStore());
    }

    /** While the node stops loading, it applies a block or learns of another leader, so the command is refused. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void anOutdatedCommandDiscardsNothing(boolean anotherLeads) throws InterruptedException {
        CountDownLatch stopping = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        stallCopy(stopping, goOn);
        var command = pair.leader()
                .restartAt(
                        pair.donorStore(),
                        pair.leader().chain().head(),
                        pair.donor().endpoint());
        try (ExecutorService caller = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> refused = caller.submit(() -> pair.recover(command));
            stopping.await();
            if (anotherLeads) {
                pair.receiver().holder().generations().requireLeader(2, 0);
                pair.leader().lead(2);
            } else {
                pair.leader().blocks(1, pair.donorStore(), pair.receiverStore());
            }
            goOn.countDown();
            assertThatThrownBy(refused::get).hasMessageContaining(anotherLeads ? "term" : "head has changed");
        }
        pair.watch(CrashPointListener.NONE);
        pair.recover(pair.leader().donors(pair.donor().endpoint()));
        assertHoldsAllAtTheHead();
    }

    /** The disk does not answer for longer than the node waits. */
    @Test
    @Tag("long")
    void aNodeThatCouldNotStopLoadingContinues() throws InterruptedException {
        CountDownLatch stopping = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        stallCopy(stopping, goOn);
        var command = pair.leader()
                .restartAt(
                        pair.donorStore(),
                        pair.leader().chain().head(),
                        pair.donor().endpoint());
        assertThatThrownBy(() -> pair.recover(command)).hasMessageContaining("still being loaded");
        stopping.await();
        pair.watch(CrashPointListener.NONE);
        goOn.countDown();
        assertHoldsAllAtTheHead();
    }

    /** Keeps the copy of the first late chunk from ending, even while the node stops loading. */
    private void stallCopy(CountDownLatch stopping, CountDownLatch goOn) throws InterruptedException {
        pair.hold(1, first);
        pair.receiver().holder().awaitComplete(1);
        pair.leader().blocks(3, pair.donorStore(), pair.receiverStore());
        pair.hold(2, pair.snapshot().chunkIds());
        pair.awaitWantsReplica();
        CountDownLatch begun = new CountDownLatch(1);
        pair.watch(step -> {
            if (step == CrashPointListener.Step.CHECKPOINT_BEGUN) {
                begun.countDown();
                while (goOn.getCount() > 0) {
                    try {
                        goOn.await();
                    } catch (InterruptedException e) {
                        stopping.countDown();
                    }
                }
            }
        });
        pair.recover(pair.leader().donors(pair.donor().endpoint()));
        begun.await();
    }

    private void assertHoldsAllAtTheHead() {
        pair.awaitComplete();
        Epoch head = pair.leader().chain().head();
        assertThat(pair.receiverStore().epochs().head().epoch()).isEqualTo(head);
        pair.snapshot().chunkIds().forEach(id -> pair.assertHolds(pair.receiver(), id, head));
    }

    /** Rewinds the receiver; false if it has a late chunk whose rows at that epoch are unknown. */
    private boolean rewindReceiver(Epoch to) {
        try {
            pair.receiverStore().rewind(to.digest());
            return true;
        } catch (MorphogenException e) {
            assertThat(e.reason()).isEqualTo(FailureReason.EPOCH_MISMATCH);
            return false;
        }
    }

    /** Copies chunks again whose files are at an undone epoch, as a leader would make the node do. */
    private void copyUnusableChunksAgain() {
        pair.recover(pair.leader().donors(pair.donor().endpoint()));
        pair.awaitComplete();
    }
}
