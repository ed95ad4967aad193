package org.morphogen.coordinator.building.table;

import java.util.Optional;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.addressing.TableSeeds;
import org.morphogen.coordinator.building.cuckoo.CandidateRows;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.records.RecordFile;
import org.morphogen.coordinator.building.workers.BuildWorkers;
import org.morphogen.failure.FailureReason;
import org.morphogen.row.BinsN;

/**
 * Finds a row for every record of a table. If some record finds none, starts again with other hash seeds, and, where rows
 * hold several records, with more rows.
 */
final class RecordPlacer {
    /** Number of different sets of hash seeds to try before the build fails. */
    static final int MAX_ATTEMPTS = 16;

    private final TableLayout table;
    private final RecordFile records;
    private final MasterSeed seed;
    private final BuildWorkers workers;
    private final BuildListener listener;

    RecordPlacer(TableLayout table, RecordFile records, MasterSeed seed, BuildWorkers workers, BuildListener listener) {
        this.table = table;
        this.records = records;
        this.seed = seed;
        this.workers = workers;
        this.listener = listener;
    }

    /** Finds a row for each record; {@code duplicates} receives those with a duplicate key. */
    RecordPlacement place(DuplicateKeys duplicates) {
        RowCount rows = RowCount.of(table, records);
        rows.requireIndexable();
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            rows.requireHeap();
            TableSeeds seeds = TableSeeds.derive(seed.bytes(), table.name(), CandidateRows.WAYS, attempt);
            TableAddressing addressing = new TableAddressing(seeds, rows.perWay());
            Optional<byte[]> ways = table.schema() instanceof BinsN bins
                    ? new BinPlacing(table, bins, records, workers, listener).place(addressing)
                    : new CuckooPlacing(table.name(), records, workers, listener).place(addressing, duplicates);
            duplicates.failIfAny();
            if (ways.isPresent()) {
                return new RecordPlacement(seeds, rows.perWay(), ways.get(), attempt);
            }
            listener.placementFailed(table.name(), attempt + 1);
            rows = rows.afterFailure();
        }
        throw FailureReason.SETTINGS_INVALID.because("load: the keys of " + table.name() + " could not be placed at "
                + table.load() + " with " + MAX_ATTEMPTS + " different seeds; set a lower load.");
    }
}
