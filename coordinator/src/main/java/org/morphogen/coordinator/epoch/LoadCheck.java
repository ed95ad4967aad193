package org.morphogen.coordinator.epoch;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.morphogen.coordinator.building.state.StateTables;
import org.morphogen.coordinator.delta.RowPlace;
import org.morphogen.coordinator.delta.RowReader;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowTag;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.TableManifest;

/**
 * Estimates how full the tables of a state are, from a sample of their rows. It needs nothing but the rows of one epoch, so
 * both parties find the same. These rules are part of the protocol (docs/protocol.md).
 */
record LoadCheck(Manifest manifest) {
    /** Three-way cuckoo tables hold up to 0.918 keys a row; the rest is room for the hours that a renewal takes. */
    private static final int ROWS_LIMIT = 900;

    /** Rows of several items can be filled further; LoadCheckTest shows that every item still finds a row here. */
    private static final int BINS_LIMIT = 940;

    /** Sample size for each way, which gives the load within about 0.4%. */
    private static final int SAMPLED_ROWS = 2048;

    private static final int SAMPLED_BYTES = 2 << 20;
    private static final int MILLE = 1000;

    /** Returns the load at an epoch; empty unless a check is due at its block. */
    Optional<TableLoad> at(Epoch epoch, Function<TableManifest, RowReader> rows) {
        long block = epoch.block().number();
        long every = manifest.loadCheckBlocks().orElse(Manifest.DEFAULT_LOAD_CHECK_BLOCKS);
        if (manifest.tries().isEmpty() || epoch.number() == 0 || block % every != 0) {
            return Optional.empty();
        }
        return manifest.tables().stream()
                .filter(table -> StateTables.ALL.contains(table.name()))
                .map(table ->
                        new Sampled(table, perMille(table, rows.apply(table).read(sample(table, epoch)))))
                .max(Comparator.comparingInt(Sampled::aboveLimit))
                .map(fullest -> new TableLoad(
                        block,
                        fullest.table().name(),
                        fullest.perMille(),
                        fullest.aboveLimit() >= 0 ? block : 0,
                        epoch.number() <= every));
    }

    private record Sampled(TableManifest table, int perMille) {
        int aboveLimit() {
            return perMille - (table.rowSchema() instanceof BinsN ? BINS_LIMIT : ROWS_LIMIT);
        }
    }

    /** The epoch's digest chooses the rows, so that nobody can fill just those beforehand. */
    private static List<RowPlace> sample(TableManifest table, Epoch epoch) {
        long first =
                Long.remainderUnsigned(ByteBuffer.wrap(epoch.digest().bytes()).getLong(), table.rowsPerWay());
        long count = Math.min(table.rowsPerWay(), Math.min(SAMPLED_ROWS, SAMPLED_BYTES / table.rowBytes()));
        List<RowPlace> places = new ArrayList<>();
        for (int way = 0; way < table.ways(); way++) {
            for (long row = first; row < first + count; row++) {
                places.add(new RowPlace(way, row % table.rowsPerWay()));
            }
        }
        return places;
    }

    private static int perMille(TableManifest table, List<byte[]> rows) {
        if (table.rowSchema() instanceof BinsN bins) {
            long taken = rows.stream()
                    .mapToLong(row -> bins.itemBytes()
                            - bins.freeBytes(bins.items(row)
                                    .orElseThrow(() -> FailureReason.SNAPSHOT_INVALID.because(
                                            "A row of table " + table.name() + " is damaged."))))
                    .sum();
            return (int) (MILLE * taken / ((long) rows.size() * bins.itemBytes()));
        }
        return (int) (MILLE
                * rows.stream()
                        .filter(row -> RowTag.read(row, 0) != RowTag.NONE)
                        .count()
                / rows.size());
    }
}
