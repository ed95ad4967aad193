package org.morphogen.node.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.morphogen.node.engine.ScanPlan.GFNI_FIRST_CACHE;
import static org.morphogen.node.engine.ScanPlan.GFNI_SECOND_CACHE;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the trial with a simulated clock that only the scans advance. */
class PlanTrialTest {
    /** Scans in the order in which they began: the plan and the number of keys. */
    private final List<String> scans = new ArrayList<>();

    private long clock;
    private long scannedBytes;
    private PlanTrial trial = new PlanTrial(GFNI_SECOND_CACHE, GFNI_FIRST_CACHE, SimulatedKernel::new, () -> clock);

    @Test
    void prefersTheFirstLevelCacheOnlyWhereItSavesFivePercent() {
        assertThat(trial.faster(1000, 1200)).isEqualTo(GFNI_SECOND_CACHE);
        assertThat(trial.faster(1000, 951)).isEqualTo(GFNI_SECOND_CACHE);
        assertThat(trial.faster(1000, 950)).isEqualTo(GFNI_FIRST_CACHE);
    }

    @Test
    void choosesForFewAndForManyKeysSeparately() {
        load(PlanTrial.BYTES + 4096);

        assertThat(List.of(trial.planFor(1), trial.planFor(32))).containsOnly(GFNI_SECOND_CACHE);
        assertThat(List.of(trial.planFor(33), trial.planFor(500))).containsOnly(GFNI_FIRST_CACHE);
    }

    @Test
    void scansInTurnsAndOnlyOnce() {
        load(PlanTrial.BYTES);
        load(PlanTrial.BYTES);

        assertThat(scans).hasSize(20).startsWith("GFNI_SECOND_CACHE 1", "GFNI_FIRST_CACHE 1", "GFNI_SECOND_CACHE 1");
        assertThat(scans).endsWith("GFNI_SECOND_CACHE 64", "GFNI_FIRST_CACHE 64");
        assertThat(scannedBytes).isEqualTo(20 * PlanTrial.BYTES);
    }

    @Test
    void triesThePlansWithAvx2ForFewKeysOnly() {
        trial = new PlanTrial(ScanPlan.AVX2_ONE_STREAM, ScanPlan.AVX2_FOUR_STREAMS, SimulatedKernel::new, () -> clock);
        assertThat(trial.planFor(1)).isEqualTo(ScanPlan.AVX2_ONE_STREAM);

        load(PlanTrial.BYTES);

        assertThat(trial.planFor(8)).isEqualTo(ScanPlan.AVX2_FOUR_STREAMS);
        assertThat(scans).containsOnly("AVX2_ONE_STREAM 1", "AVX2_FOUR_STREAMS 1");
    }

    @Test
    void waitsForALargeChunk() {
        load(PlanTrial.BYTES - 4096);

        assertThat(scans).isEmpty();
        assertThat(trial.planFor(64)).isEqualTo(GFNI_SECOND_CACHE);
        load(PlanTrial.BYTES);
        assertThat(trial.planFor(64)).isEqualTo(GFNI_FIRST_CACHE);
    }

    /** Loads a chunk whose pages are never touched, so that it takes no memory. */
    @SuppressWarnings("restricted")
    private void load(long bytes) {
        trial.chunkLoaded(MemorySegment.ofAddress(4096).reinterpret(bytes));
    }

    /**
     * Takes less time with the first-level cache for many keys, and with the second-level cache or four streams for
     * one key. The first scan of each kernel is slow.
     */
    private final class SimulatedKernel implements ScanKernel {
        private final ScanPlan plan;
        private long nanosPerMebibyte;
        private boolean warm;

        SimulatedKernel(ScanPlan plan) {
            this.plan = plan;
        }

        @Override
        public void begin(int keys, int rowBytes) {
            scans.add(plan + " " + keys);
            boolean better = keys > 1
                    ? plan == GFNI_FIRST_CACHE
                    : plan == GFNI_SECOND_CACHE || plan == ScanPlan.AVX2_FOUR_STREAMS;
            nanosPerMebibyte = (better ? 80L : 100L) + (warm ? 0L : 1000L);
            warm = true;
        }

        @Override
        public void xorSelected(MemorySegment tiles, SelectionBits selection, int firstRow) {
            clock += nanosPerMebibyte * (tiles.byteSize() >> 20);
            scannedBytes += tiles.byteSize();
        }

        @Override
        public void addTo(Accumulators into) {
            throw new UnsupportedOperationException();
        }
    }
}
