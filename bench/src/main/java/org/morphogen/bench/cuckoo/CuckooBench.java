package org.morphogen.bench.cuckoo;

import java.util.concurrent.Callable;
import org.morphogen.bench.measure.Iterations;
import org.morphogen.coordinator.building.cuckoo.CandidateRows;
import org.morphogen.coordinator.building.cuckoo.CuckooPlacement;
import org.morphogen.coordinator.building.cuckoo.LoadFactor;
import org.morphogen.coordinator.building.workers.BuildWorkers;

/**
 * Measures how fast a snapshot build finds a row for each key of a table, with random keys. The comparison places one
 * key after another.
 */
public final class CuckooBench implements AutoCloseable {
    private static final int WARM_UPS = 1;
    private static final CuckooPlacement.Watcher NO_DUPLICATES = new CuckooPlacement.Watcher() {
        @Override
        public boolean isSameKey(int earlier, int later) {
            return false;
        }

        @Override
        public void placed(int keys) {}
    };

    private final RandomKeys keys;
    private final int rowsPerWay;
    private final BuildWorkers workers;

    /** Generates the keys to place, up to 100 million. */
    public CuckooBench(int keyCount, double load, int threads) {
        this.keys = new RandomKeys(keyCount);
        this.rowsPerWay = (int) new LoadFactor(load).rowsPerWay(keyCount);
        this.workers = new BuildWorkers(threads);
    }

    /** Measures hashing the keys and finding a row for each. The baseline is hashing alone. */
    public Iterations whole(int rounds) throws Exception {
        return Iterations.run(
                WARM_UPS,
                rounds,
                () -> keys.candidates(rowsPerWay, workers),
                () -> placed(keys.candidates(rowsPerWay, workers)));
    }

    /** Measures finding rows for keys that are already hashed. The baseline places one key after another. */
    public Iterations placing(int rounds) throws Exception {
        CandidateRows candidates = keys.candidates(rowsPerWay, workers);
        Callable<Boolean> oneByOne = () -> requireAllPlaced(SequentialPlacement.place(candidates));
        return Iterations.run(WARM_UPS, rounds, oneByOne, () -> placed(candidates));
    }

    private boolean placed(CandidateRows candidates) {
        return requireAllPlaced(
                CuckooPlacement.place(candidates, NO_DUPLICATES, workers).isPresent());
    }

    private static boolean requireAllPlaced(boolean all) {
        if (!all) {
            throw new IllegalStateException("a key could not be placed; try a lower load");
        }
        return true;
    }

    @Override
    public void close() {
        workers.close();
    }
}
