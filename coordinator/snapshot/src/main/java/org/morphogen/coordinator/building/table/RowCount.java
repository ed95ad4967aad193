package org.morphogen.coordinator.building.table;

import java.util.stream.IntStream;
import org.morphogen.coordinator.building.cuckoo.BinsPlacement;
import org.morphogen.coordinator.building.cuckoo.CandidateRows;
import org.morphogen.coordinator.building.cuckoo.CuckooPlacement;
import org.morphogen.coordinator.building.records.RecordFile;
import org.morphogen.coordinator.building.records.Records;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.failure.FailureReason;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowItem;

/** How many rows a table gets for its records, and what it takes to place them. */
record RowCount(TableLayout table, long records, long perWay) {
    /** How much larger a table of several records a row becomes after a failed attempt. */
    private static final double GROWTH = 1.1;
    /** How many rows may hold a record that leaves no room for another of its size. */
    private static final double MAX_LOAD_OF_LARGE = 0.85;

    /** Returns the number of rows that the table's layout asks for. */
    static RowCount of(TableLayout table, RecordFile records) {
        double rows = table.schema() instanceof BinsN bins
                ? Math.max(
                        (records.contentBytes() + (double) RowItem.OVERHEAD_BYTES * records.records())
                                / (table.load() * bins.itemBytes()),
                        largeRecords(records, bins.itemBytes() / 2) / MAX_LOAD_OF_LARGE)
                : records.records() / table.load();
        return new RowCount(table, records.records(), perWay(Math.max(rows, (double) table.minRows())));
    }

    /** Returns how many records take more than {@code bytes} of a row. */
    private static long largeRecords(RecordFile records, int bytes) {
        return IntStream.range(0, records.blocks())
                .parallel()
                .mapToLong(block -> {
                    Records keys = new Records();
                    records.readKeys(block, keys);
                    return IntStream.range(0, keys.count())
                            .filter(record -> keys.contentBytes(record) + RowItem.OVERHEAD_BYTES > bytes)
                            .count();
                })
                .sum();
    }

    /** Returns a multiple of 128, at least 128. */
    private static long perWay(double rows) {
        long leaves = (long) Math.ceil(rows / (CandidateRows.WAYS * DpfDomain.ROWS_PER_LEAF));
        return Math.max(1, leaves) * DpfDomain.ROWS_PER_LEAF;
    }

    /** Returns the number of rows for the next attempt. */
    RowCount afterFailure() {
        return table.schema() instanceof BinsN
                ? new RowCount(table, records, perWay(GROWTH * CandidateRows.WAYS * perWay))
                : this;
    }

    void requireIndexable() {
        if (records > CandidateRows.MAX || CandidateRows.WAYS * perWay > CandidateRows.MAX) {
            throw FailureReason.REQUEST_INVALID.because("table: " + table.name() + " has " + records
                    + " keys, more than this release supports in one table.");
        }
    }

    /** Returns the bytes of heap that it takes to place the records: for each also its way, and in some tables its number. */
    long heapBytes() {
        return table.schema() instanceof BinsN
                ? BinsPlacement.heapBytes(records, perWay) + records * (Byte.BYTES + Integer.BYTES)
                : CuckooPlacement.heapBytes(records, perWay) + records * Byte.BYTES;
    }

    /** Fails with CAPACITY_LACKING if this process has too little heap. */
    void requireHeap() {
        long maxHeap = Runtime.getRuntime().maxMemory();
        if (heapBytes() > maxHeap) {
            throw FailureReason.CAPACITY_LACKING
                    .because("Placing the " + records + " keys of " + table.name() + " takes " + (heapBytes() >> 20)
                            + " MiB of heap; this process may use " + (maxHeap >> 20)
                            + " MiB. Rerun the command with a larger -Xmx; progress is kept.")
                    .with("neededBytes", Long.toString(heapBytes()));
        }
    }
}
