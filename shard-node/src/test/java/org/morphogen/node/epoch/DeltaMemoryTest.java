package org.morphogen.node.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class DeltaMemoryTest {
    @Test
    void followsFromTheHeapUnlessItIsSet() {
        assertThat(DeltaMemory.ofHeap(1L << 30).windowBytes()).isEqualTo(320L << 20);
        assertThat(DeltaMemory.ofHeap(11L << 30).windowBytes()).isEqualTo(2L << 30);
        DeltaMemory set = DeltaMemory.perGeneration(1000);
        try (DeltaMemory.Share _ = set.open();
                DeltaMemory.Share _ = set.open()) {
            assertThat(set.windowBytes()).isEqualTo(1000);
        }
    }

    @Test
    void aWindowMakesRoomForOtherGenerationsAndDoesNotReachBackAfterwards() {
        DeltaMemory memory = DeltaMemory.ofHeap(1 << 20);
        Epochs epochs = new Epochs(1);
        EpochTimeline timeline = new EpochTimeline(
                epochs.root(),
                new EpochSettings(1000, memory, OptionalLong.empty(), new WrittenBytes(), CrashPointListener.NONE));
        memory.open().onShrink(timeline::trim);
        for (int block = 0; block < 1000; block++) {
            timeline.append(epochs.next(timeline.head(), List.of()));
        }
        assertThat(timeline.heapBytes()).isBetween(320L << 10, 321L << 10);
        try (DeltaMemory.Share _ = memory.open();
                DeltaMemory.Share _ = memory.open();
                EpochTimeline.Pin _ = timeline.pinOldest()) {
            assertThat(timeline.heapBytes()).isBetween(160L << 10, 161L << 10);
            for (int block = 0; block < 1000 && !timeline.isFull(); block++) {
                timeline.append(epochs.next(timeline.head(), List.of()));
            }
            assertThat(timeline.heapBytes()).isBetween(192L << 10, 193L << 10);
        }
        assertThat(memory.windowBytes()).isEqualTo(320L << 10);
        assertThat(timeline.window()).hasSize(321);
    }

    @Test
    void aKeptEpochHoldsNoBlocksBackWhenALateChunkShortensTheWindow() {
        Epochs epochs = new Epochs(2);
        EpochTimeline timeline =
                new EpochTimeline(epochs.root(), new EpochSettings(1000, 10 << 10, 1, CrashPointListener.NONE));
        KnownEpoch kept = timeline.head();
        try (EpochTimeline.Pin _ = timeline.keep(kept.number(), kept.epoch().mark())) {
            for (int block = 0; block < 30; block++) {
                timeline.append(epochs.next(timeline.head(), List.of()));
            }
            assertThat(timeline.known(kept.epoch().digest())).isPresent();
            timeline.forgetBefore(timeline.head().number());
            assertThat(timeline.isFull()).isFalse();
        }
    }

    @Test
    void aBackupOutlastsASecondGenerationUntilThatNeedsItsShare() {
        DeltaMemory memory = DeltaMemory.ofHeap(1 << 20);
        EpochSettings settings =
                new EpochSettings(1000, memory, OptionalLong.empty(), new WrittenBytes(), CrashPointListener.NONE);
        Epochs epochs = new Epochs(1);
        EpochTimeline served = opened(epochs, settings);
        KnownEpoch kept = served.head();
        try (EpochTimeline.Pin _ = served.keep(kept.number(), kept.epoch().mark())) {
            append(800, served, epochs);
            Epochs later = new Epochs(2);
            EpochTimeline second = opened(later, settings);
            append(200, second, later);
            append(100, served, epochs);
            assertThat(served.isFull()).isFalse();
            assertThat(served.known(kept.epoch().digest())).isPresent();

            append(200, second, later);
            await().until(() -> served.known(kept.epoch().digest()).isEmpty());
            assertThat(served.heapBytes() + second.heapBytes()).isLessThan(576L << 10);
        }
    }

    @Test
    void aGenerationThatOpensWithALongLogTakesItsShareBack() {
        DeltaMemory memory = DeltaMemory.ofHeap(1 << 20);
        Epochs epochs = new Epochs(1);
        EpochTimeline served = opened(
                epochs,
                new EpochSettings(1000, memory, OptionalLong.empty(), new WrittenBytes(), CrashPointListener.NONE));
        KnownEpoch kept = served.head();
        try (EpochTimeline.Pin _ = served.keep(kept.number(), kept.epoch().mark())) {
            append(800, served, epochs);

            memory.open().measure(memory::windowBytes);

            await().until(() -> served.known(kept.epoch().digest()).isEmpty());
        }
    }

    private static EpochTimeline opened(Epochs epochs, EpochSettings settings) {
        EpochTimeline timeline = new EpochTimeline(epochs.root(), settings);
        DeltaMemory.Share share = settings.memory().open();
        share.onShrink(timeline::trim);
        share.measure(timeline::usedBytes);
        return timeline;
    }

    private static void append(int blocks, EpochTimeline timeline, Epochs epochs) {
        for (int block = 0; block < blocks; block++) {
            timeline.append(epochs.next(timeline.head(), List.of()));
        }
    }
}
