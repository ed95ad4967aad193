package org.morphogen.node.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.fixture.Latches;

/** What checkpoints write, and what becomes of deltas while they cannot. */
class CheckpointSchedulerTest {
    private static final long LOG_BYTES = (2 << 20) / 9;
    private static final long WINDOW_BYTES = 256 << 10;
    /** More than a delta takes in these tests, and as much as a file of the log. */
    private static final long SLACK = 64 << 10;

    @TempDir
    private Path folder;

    @Test
    @Tag("slow")
    void restartsNeitherRepeatNorDelayCheckpoints() {
        EpochSettings settings = settings(CrashPointListener.NONE);
        try (FollowingNode node = new FollowingNode(folder, settings)) {
            for (int block = 1; block <= 200; block++) {
                long before = settings.written().checkpoints().sum();
                node.apply(1, 4);
                if (block % 15 == 0) {
                    node.awaitCheckpoints();
                    node.restart();
                }
                node.awaitCheckpoints();
                assertThat(settings.written().checkpoints().sum() - before).isLessThan(node.snapshot.bytes() / 2);
                assertThat(node.store().stats().logBytes()).isLessThan(LOG_BYTES + SLACK);
            }
            long deltas = settings.written().deltas().sum();
            assertThat(deltas).as("the test's premise").isGreaterThan(3 * LOG_BYTES);
            assertThat(deltas + settings.written().checkpoints().sum()).isLessThan(15 * deltas);
            node.assertExact();
        }
    }

    @Test
    @Tag("slow")
    void blocksWaitForADiskThatHangs() throws InterruptedException {
        CountDownLatch hanging = new CountDownLatch(1);
        CountDownLatch answers = new CountDownLatch(1);
        try (FollowingNode node = new FollowingNode(folder, settings(step -> {
            if (step == CrashPointListener.Step.CHECKPOINT_BEGUN) {
                hanging.countDown();
                Latches.await(answers);
            }
        }))) {
            node.apply(8, 20);
            hanging.await();
            assertThatThrownBy(() -> node.apply(100, 20)).hasMessageContaining("fill this node's heap");
            assertThat(node.store().stats().deltaBytes()).isLessThan(2 * WINDOW_BYTES);
            assertThat(node.holder().progress(1).problem()).isEmpty();
            node.assertExact();
            answers.countDown();
            for (int block = 0; block < 30; block++) {
                node.store().awaitRoom(Set.copyOf(node.snapshot.chunkIds()), Duration.ofDays(1));
                node.apply(1, 20);
            }
            node.restart();
            node.assertExact();
        }
    }

    @Test
    @Tag("slow")
    void theLogEndsWhileCheckpointsFail() {
        AtomicBoolean broken = new AtomicBoolean(true);
        try (FollowingNode node = new FollowingNode(folder, settings(step -> {
            if (step == CrashPointListener.Step.CHECKPOINT_BEGUN && broken.get()) {
                throw FailureReason.STORAGE_FAILED.because("The disk is broken.");
            }
        }))) {
            node.apply(8, 20);
            node.holder().awaitProblem(1, "The disk is broken.");
            assertThatThrownBy(() -> node.apply(100, 20)).hasMessageContaining("delta log is full");
            assertThat(node.store().stats().logBytes()).isLessThan(LOG_BYTES + WINDOW_BYTES + 3 * SLACK);
            broken.set(false);
            node.restart();
            node.store().awaitRoom(Set.copyOf(node.snapshot.chunkIds()), Duration.ofDays(1));
            node.apply(1, 20);
            node.assertExact();
        }
    }

    @Test
    @Tag("slow")
    void deltasLargerThanAllLimitsGetThrough() {
        try (FollowingNode node = new FollowingNode(folder, new EpochSettings(2, 1, 1, CrashPointListener.NONE))) {
            for (int block = 0; block < 5; block++) {
                node.awaitCheckpoints();
                node.store().awaitRoom(Set.copyOf(node.snapshot.chunkIds()), Duration.ofDays(1));
                node.apply(1, 300);
            }
            node.restart();
            node.assertExact();
        }
    }

    private static EpochSettings settings(CrashPointListener watch) {
        return new EpochSettings(FollowingNode.WINDOW, WINDOW_BYTES, LOG_BYTES, watch);
    }
}
