package org.morphogen.coordinator.building.table;

import java.util.Arrays;
import java.util.Optional;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.coordinator.building.cuckoo.CandidateRows;
import org.morphogen.coordinator.building.cuckoo.CuckooPlacement;
import org.morphogen.coordinator.building.cuckoo.CuckooTable;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.progress.BuildListener.Stage;
import org.morphogen.coordinator.building.records.RecordFile;
import org.morphogen.coordinator.building.records.Records;
import org.morphogen.coordinator.building.workers.BuildWorkers;

/** Finds rows for records of which each has a row of its own. */
record CuckooPlacing(String table, RecordFile records, BuildWorkers workers, BuildListener listener) {
    /** Returns the way of each record, or empty if one finds no row. */
    Optional<byte[]> place(TableAddressing addressing, DuplicateKeys duplicates) {
        int count = (int) records.records();
        CandidateRows candidates = new CandidateRows(count, (int) addressing.rowsPerWay());
        workers.forEach(records.blocks(), block -> {
            Records keys = new Records();
            records.readKeys(block, keys);
            int first = (int) records.firstRecord(block);
            for (int i = 0; i < keys.count(); i++) {
                long[] rows = addressing.rows(keys.key(i));
                for (int way = 0; way < CandidateRows.WAYS; way++) {
                    candidates.set(way, first + i, rows[way]);
                }
            }
        });
        return CuckooPlacement.place(candidates, new Watcher(count, duplicates), workers)
                .map(placed -> ways(placed, count));
    }

    private static byte[] ways(CuckooTable placed, int count) {
        byte[] ways = new byte[count];
        for (int way = 0; way < CandidateRows.WAYS; way++) {
            for (int row = 0; row < placed.rowsPerWay(); row++) {
                int record = placed.occupant(way, row);
                if (record != CuckooTable.EMPTY) {
                    ways[record] = (byte) way;
                }
            }
        }
        return ways;
    }

    private final class Watcher implements CuckooPlacement.Watcher {
        private final int count;
        private final DuplicateKeys duplicates;

        Watcher(int count, DuplicateKeys duplicates) {
            this.count = count;
            this.duplicates = duplicates;
        }

        @Override
        public boolean isSameKey(int earlier, int later) {
            byte[] key = records.key(later);
            boolean same = Arrays.equals(records.key(earlier), key);
            if (same) {
                duplicates.found(earlier, later, key);
            }
            return same;
        }

        @Override
        public void placed(int placed) {
            listener.progress(table, Stage.PLACING, placed, count);
        }
    }
}
