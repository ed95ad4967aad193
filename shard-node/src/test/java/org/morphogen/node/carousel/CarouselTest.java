package org.morphogen.node.carousel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.dpf.DpfKeyPair;
import org.morphogen.fixture.Seeds;
import org.morphogen.node.EngineChoice;
import org.morphogen.node.engine.Accumulators;
import org.morphogen.node.engine.EngineAvailability;
import org.morphogen.node.engine.HostEngine;
import org.morphogen.node.engine.ScalarEngine;
import org.morphogen.node.engine.ScanKernel;
import org.morphogen.node.engine.SelectionBits;
import org.morphogen.node.fixture.GatedEngine;
import org.morphogen.node.fixture.OwnJvm;
import org.morphogen.node.memory.HostMemory;
import org.morphogen.node.memory.MemoryBudget;
import org.morphogen.node.memory.RowMemory;
import org.morphogen.node.numa.MemoryBank;
import org.morphogen.node.numa.MemoryBanks;
import org.morphogen.server.fairness.Peer;
import org.morphogen.snapshot.ChunkGeometry;

@Tag("slow")
class CarouselTest {
    private static final int WORKERS = 3;
    /** Several chunks of two segments; the last chunk is cut short. */
    private static final ChunkGeometry WIDE = new ChunkGeometry(4096, 3 * 4096 + 384, 4096);

    private static final ChunkGeometry NARROW = new ChunkGeometry(48, 40_064, 8192);

    private final MemoryBudget budget = new MemoryBudget(256 << 20);
    private final HostMemory memory = new HostMemory(budget);
    private final TestWay wide = new TestWay(WIDE, 1, memory);
    private final TestWay narrow = new TestWay(NARROW, 2, memory);

    @AfterEach
    void nothingStaysHeld() {
        wide.close();
        narrow.close();
        assertThat(budget.usedBytes()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void queriesThatStartAtAnyTimeGetTheirRows(EngineChoice choice) throws Exception {
        if (!(choice.find(0) instanceof EngineAvailability.Available runs)) {
            return;
        }
        long seed = Seeds.seed();
        Random random = new Random(seed);
        RowMemory own = runs.engine().memory(256 << 20, MemoryBanks.ONE);
        try (TestWay ownWide = new TestWay(WIDE, 1, own);
                TestWay ownNarrow = new TestWay(NARROW, 2, own);
                Carousel carousel = new Carousel(WORKERS, runs.engine(), own.budget())) {
            List<RowLookup> lookups = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                lookups.add(RowLookup.of(carousel, random.nextBoolean() ? ownWide : ownNarrow, random));
                if (random.nextInt(4) == 0) {
                    Thread.sleep(random.nextInt(5));
                }
            }
            for (RowLookup lookup : lookups) {
                lookup.check(seed);
            }
            assertThat(carousel.state().queries()).isZero();
            assertThat(carousel.state().keys()).isZero();
            assertThat(carousel.state().completed()).isEqualTo(120);
        }
    }

    /**
     * Two memory banks, whatever this machine has, with workers for one bank, for both, and more workers than chunks.
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5})
    void chunksOfAllBanksAreScannedWhereverTheWorkersAre(int workers) throws Exception {
        MemoryBanks banks = new MemoryBanks(List.of(new MemoryBank(0, List.of(0)), new MemoryBank(0, List.of(0))));
        MemoryBudget spread = new MemoryBudget(256 << 20, banks);
        long seed = Seeds.seed();
        Random random = new Random(seed);
        try (TestWay both = new TestWay(NARROW, 3, new HostMemory(spread));
                Carousel carousel = new Carousel(workers, new ScalarEngine(), spread)) {
            List<RowLookup> lookups = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                lookups.add(RowLookup.of(carousel, both, random));
            }
            for (RowLookup lookup : lookups) {
                lookup.check(seed);
            }
            assertThat(both.banks()).as("chunks lie in both").contains(0, 1);
        }
        assertThat(spread.usedBytes()).isZero();
    }

    @Test
    void activeQueriesShareTheScan() throws Exception {
        GatedEngine engine = new GatedEngine();
        AtomicLong nanos = new AtomicLong();
        try (Carousel carousel = TimedCarousel.open(1, engine, nanos::get)) {
            LongSummaryStatistics waits = new LongSummaryStatistics();
            carousel.time(waits, _ -> {});
            engine.shut();
            List<DpfKeyPair> keys = wide.keys(List.of(5L));
            List<RecordingListener> listeners = new ArrayList<>();
            listeners.add(RecordingListener.start(carousel, wide.request(keys, 0), Carousel.NO_DEADLINE));
            await().until(() -> engine.waiting() == 1);
            for (int i = 0; i < 10; i++) {
                listeners.add(RecordingListener.start(carousel, wide.request(keys, 1), Carousel.NO_DEADLINE));
            }
            nanos.addAndGet(7);
            engine.open();
            for (RecordingListener listener : listeners) {
                assertThat(listener.await()).isPresent();
            }

            // The first query scanned its first segment alone. The ten others shared all segments, and scanned that one
            // again.
            assertThat(carousel.state().segmentsScanned()).isEqualTo(wide.segments() + 1);
            assertThat(waits.getCount()).isEqualTo(11);
            assertThat(waits.getSum())
                    .as("ten queries waited while the first segment was scanned")
                    .isEqualTo(10 * 7);
        }
    }

    @Test
    void aSmallTableIsNotPassedOver() throws Exception {
        GatedEngine engine = new GatedEngine();
        try (Carousel carousel = new Carousel(1, engine)) {
            engine.shut();
            List<RecordingListener> large = new ArrayList<>();
            large.add(RecordingListener.start(carousel, wide.request(wide.keys(List.of(1L)), 0), Carousel.NO_DEADLINE));
            await().until(() -> engine.waiting() == 1);
            RecordingListener small = RecordingListener.start(
                    carousel, narrow.request(narrow.keys(List.of(9L)), 0), Carousel.NO_DEADLINE);
            engine.open();
            assertThat(small.await()).isPresent();
            // More queries of the large table delay the small one by at most one round.
            assertThat(carousel.state().segmentsScanned())
                    .isLessThanOrEqualTo(wide.segments() + narrow.segments() + 1L);
            assertThat(large.getFirst().await()).isPresent();
        }
    }

    @Test
    void aCancelledQueryIsDroppedAtOnce() throws Exception {
        GatedEngine engine = new GatedEngine();
        try (Carousel carousel = new Carousel(1, engine)) {
            engine.shut();
            RecordingListener listener =
                    RecordingListener.start(carousel, wide.request(wide.keys(List.of(7L)), 0), Carousel.NO_DEADLINE);
            RecordingListener other = RecordingListener.start(
                    carousel, narrow.request(narrow.keys(List.of(7L)), 0), Carousel.NO_DEADLINE);
            await().until(() -> engine.waiting() == 1);
            listener.cancel();
            Thread.sleep(5);
            engine.open();

            assertThat(listener.await()).isEmpty();
            assertThat(listener.abortReason()).contains(ScanAbort.CANCELLED);
            assertThat(other.await()).isPresent();
            assertThat(carousel.state().cancelled()).isEqualTo(1);
            assertThat(carousel.state().segmentsScanned())
                    .as("unneeded segments are not scanned")
                    .isLessThan(wide.segments() + narrow.segments());
        }
    }

    @Test
    void anExpiredQueryIsDropped() throws Exception {
        GatedEngine engine = new GatedEngine();
        AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 5_000_000);
        try (Carousel carousel = TimedCarousel.open(1, engine, nanos::get)) {
            engine.shut();
            RecordingListener late = RecordingListener.start(carousel, wide.request(wide.keys(List.of(7L)), 0), 10);
            RecordingListener patient =
                    RecordingListener.start(carousel, wide.request(wide.keys(List.of(8L)), 0), 1000);
            await().until(() -> engine.waiting() == 1);
            nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(11));
            engine.open();

            assertThat(late.await()).isEmpty();
            assertThat(late.abortReason()).contains(ScanAbort.EXPIRED);
            assertThat(patient.await()).isPresent();
            assertThat(carousel.state().expired()).isEqualTo(1);
        }
    }

    @Test
    void queriesThatAreDroppedSpoilNoAnswer() throws Exception {
        long seed = Seeds.seed();
        Random random = new Random(seed);
        try (Carousel carousel = new Carousel(WORKERS, new ScalarEngine())) {
            for (int round = 0; round < 15; round++) {
                List<RowLookup> kept = new ArrayList<>();
                List<RecordingListener> dropped = new ArrayList<>();
                for (int i = 0; i < 6; i++) {
                    kept.add(RowLookup.of(carousel, random.nextBoolean() ? wide : narrow, random));
                    RecordingListener listener = RecordingListener.start(
                            carousel,
                            narrow.request(narrow.keys(List.of(random.nextLong(1000))), 0),
                            random.nextBoolean() ? random.nextInt(3) : Carousel.NO_DEADLINE);
                    dropped.add(listener);
                    if (random.nextBoolean()) {
                        listener.cancel();
                    }
                }
                for (RowLookup lookup : kept) {
                    lookup.check(seed);
                }
                for (RecordingListener listener : dropped) {
                    listener.await();
                }
            }
            assertThat(carousel.state().queries()).isZero();
        }
    }

    /** A boxed vector takes 80 bytes, and a segment would need a hundred thousand of them. */
    @Test
    void aWarmedScanMakesNextToNoGarbage() throws Exception {
        String output = OwnJvm.run(OwnJvm.COMPILES_IN_STEP, WarmCarouselMain.class);

        Matcher bytes = Pattern.compile("bytes a segment: (\\d+)").matcher(output);
        assertThat(bytes.find()).as(output).isTrue();
        assertThat(Long.parseLong(bytes.group(1))).as("bytes a segment").isLessThan(64 << 10);
    }

    @Test
    void aDefectEndsOnlyTheQueriesOfItsSegment() throws Exception {
        FailingEngine engine = new FailingEngine();
        try (Carousel carousel = new Carousel(1, engine)) {
            engine.fails = true;
            RecordingListener unlucky = RecordingListener.start(
                    carousel, narrow.request(narrow.keys(List.of(7L)), 0), Carousel.NO_DEADLINE);
            assertThat(unlucky.await()).isEmpty();
            assertThat(unlucky.abortReason()).contains(ScanAbort.DEFECT);

            engine.fails = false;
            RowLookup.of(carousel, narrow, new Random(3)).check(3);
        }
    }

    @Test
    void aListenerThatThrowsHarmsNoOtherQuery() throws Exception {
        try (Carousel carousel = new Carousel(1, new ScalarEngine());
                ScanRequest request = narrow.request(narrow.keys(List.of(1L)), 0)) {
            carousel.submit(Peer.LOCAL, request, Carousel.NO_DEADLINE, new ScanListener() {
                @Override
                public boolean isCancelled() {
                    return false;
                }

                @Override
                public void completed(List<Accumulators> rows) {
                    throw new IllegalStateException("as a defect does");
                }

                @Override
                public void aborted(ScanAbort why) {
                    throw new IllegalStateException("as a defect does");
                }
            });
            RowLookup.of(carousel, narrow, new Random(4)).check(4);
            assertThat(carousel.state().queries()).isZero();
        }
    }

    @Test
    void closingIsReportedToAllListeners() throws Exception {
        GatedEngine engine = new GatedEngine();
        Carousel carousel = new Carousel(2, engine);
        engine.shut();
        RecordingListener active =
                RecordingListener.start(carousel, wide.request(wide.keys(List.of(7L)), 0), Carousel.NO_DEADLINE);
        await().until(() -> engine.waiting() == 2);
        Thread closing = Thread.ofPlatform().start(carousel::close);
        await().until(() -> closing.getState() == Thread.State.WAITING);
        engine.open();
        closing.join();
        RecordingListener afterwards =
                RecordingListener.start(carousel, wide.request(wide.keys(List.of(7L)), 0), Carousel.NO_DEADLINE);

        assertThat(active.await()).isEmpty();
        assertThat(active.abortReason()).contains(ScanAbort.STOPPED);
        assertThat(afterwards.await()).isEmpty();
        assertThat(afterwards.abortReason()).contains(ScanAbort.STOPPED);
    }

    /** Throws while {@code fails} is set. */
    private static final class FailingEngine implements HostEngine {
        private volatile boolean fails;

        @Override
        public String name() {
            return "failing";
        }

        @Override
        public ScanKernel newKernel() {
            ScanKernel kernel = new ScalarEngine().newKernel();
            return new ScanKernel() {
                @Override
                public void begin(int keys, int rowBytes) {
                    kernel.begin(keys, rowBytes);
                }

                @Override
                public void xorSelected(MemorySegment tiles, SelectionBits selection, int firstRow) {
                    if (fails) {
                        throw new IllegalStateException("as a defect does");
                    }
                    kernel.xorSelected(tiles, selection, firstRow);
                }

                @Override
                public void addTo(Accumulators into) {
                    kernel.addTo(into);
                }
            };
        }
    }
}
