package org.morphogen.node.carousel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.morphogen.node.engine.Accumulators;
import org.morphogen.node.memory.HostMemory;
import org.morphogen.node.memory.MemoryBudget;
import org.morphogen.node.numa.MemoryBank;
import org.morphogen.node.numa.MemoryBanks;
import org.morphogen.snapshot.ChunkGeometry;

/** The order in which segments are taken, without threads and with simulated time. */
class BankRingsTest {
    private static final ChunkGeometry GEOMETRY = new ChunkGeometry(32, 1024, 128);

    private final TestWay way = new TestWay(
            GEOMETRY,
            1,
            new HostMemory(new MemoryBudget(
                    1 << 20, new MemoryBanks(List.of(new MemoryBank(0, List.of(0)), new MemoryBank(1, List.of(1)))))));
    private final List<ScanRequest> requests = new ArrayList<>();
    private final BankRings rings = new BankRings(2);
    private final SegmentTask taken = new SegmentTask();

    @AfterEach
    void close() {
        requests.forEach(ScanRequest::close);
        way.close();
    }

    @Test
    void aWorkerStaysAtItsBankWhileThereAreQueries() {
        addQuery(0);

        assertThat(banksOf(1, 4)).containsExactly(1, 1, 1, 1);
        assertThat(banksOf(1, 4)).as("then it scans the other bank").containsExactly(0, 0, 0, 0);
        assertThat(rings.take(taken, 1, 9)).isFalse();
    }

    /** There is always a new query for the only worker's own bank. */
    @Test
    void noQueryOfAnotherBankWaitsForEver() {
        Set<Integer> banks = new HashSet<>();
        for (int now = 0; now < 50; now++) {
            addQuery(now);
            banks.add(take(0, now));
        }

        assertThat(banks).containsExactlyInAnyOrder(0, 1);
    }

    private List<Integer> banksOf(int worker, int segments) {
        List<Integer> banks = new ArrayList<>();
        for (int i = 0; i < segments; i++) {
            banks.add(take(worker, 1 + i));
        }
        return banks;
    }

    private int take(int worker, long now) {
        assertThat(rings.take(taken, worker, now)).isTrue();
        return requests.getFirst().ways().getFirst().chunks().stream()
                .filter(chunk -> chunk.rows().equals(taken.rows()))
                .map(WayScan.Chunk::bank)
                .findFirst()
                .orElseThrow();
    }

    private void addQuery(long now) {
        ScanRequest request = way.request(way.keys(List.of(5L)), 0);
        requests.add(request);
        rings.add(new ActiveScan(request, new Nobody(), now, Long.MAX_VALUE));
    }

    private static final class Nobody implements ScanListener {
        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void completed(List<Accumulators> rows) {}

        @Override
        public void aborted(ScanAbort why) {}
    }
}
