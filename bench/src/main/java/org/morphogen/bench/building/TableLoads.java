package org.morphogen.bench.building;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.List;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowItem;
import org.morphogen.snapshot.ChunkEntry;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.snapshot.TableManifest;

/** Counts how full the cuckoo tables of a snapshot are. */
public final class TableLoads {
    private TableLoads() {}

    /** Returns the share of all rows that hold a key. Rows with several items count by the bytes that those take. */
    public static double of(SnapshotDirectory snapshot) throws IOException {
        double used = 0;
        double all = 0;
        for (TableManifest table : snapshot.manifest().tables()) {
            double rows = table.rowSchema() instanceof BinsN bins ? filledRows(snapshot, table, bins) : table.keys();
            used += rows * table.rowBytes();
            all += (double) table.ways() * table.rowsPerWay() * table.rowBytes();
        }
        return used / all;
    }

    private static double filledRows(SnapshotDirectory snapshot, TableManifest table, BinsN bins) throws IOException {
        long itemBytes = 0;
        for (ChunkEntry chunk : table.chunks()) {
            try (InputStream rows = Files.newInputStream(snapshot.path(chunk.file()))) {
                for (int row = 0; row < chunk.rows(); row++) {
                    List<RowItem> items =
                            bins.items(rows.readNBytes(bins.rowBytes())).orElseThrow();
                    itemBytes += bins.itemBytes() - bins.freeBytes(items);
                }
            }
        }
        return (double) itemBytes / bins.itemBytes();
    }
}
