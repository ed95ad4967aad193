package org.morphogen.coordinator.building.table;

import org.morphogen.addressing.TableAddressing;
import org.morphogen.addressing.TableSeeds;

/** A row for each record of a table. */
final class RecordPlacement {
    private final TableSeeds seeds;
    private final long rowsPerWay;
    private final byte[] ways;
    private final int attempt;

    /**
     * Creates a placement.
     *
     * @param ways the way of each record; the record's row there follows from its key
     * @param attempt how many seeds were tried in vain
     */
    RecordPlacement(TableSeeds seeds, long rowsPerWay, byte[] ways, int attempt) {
        this.seeds = seeds;
        this.rowsPerWay = rowsPerWay;
        this.ways = ways;
        this.attempt = attempt;
    }

    TableAddressing addressing() {
        return new TableAddressing(seeds, rowsPerWay);
    }

    long rowsPerWay() {
        return rowsPerWay;
    }

    int way(long record) {
        return ways[(int) record];
    }

    int attempt() {
        return attempt;
    }
}
