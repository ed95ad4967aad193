package org.morphogen.coordinator.admin.cli;

import java.util.List;
import java.util.Locale;
import org.morphogen.coordinator.building.sizing.LoadLimit;
import org.morphogen.coordinator.building.sizing.TableSizing;
import org.morphogen.runtime.cli.TextTable;
import org.morphogen.settings.ByteSize;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.snapshot.TableManifest;
import org.morphogen.snapshot.TrieManifest;

/**
 * The summary of a snapshot that {@code morphogen snapshot} prints.
 *
 * @param folder path of the snapshot's folder
 * @param digest identifies the snapshot
 * @param renewAt block of which the next snapshot is due
 * @param loadCheckBlocks blocks between two checks of the tables' load; 0 unless the snapshot is renewed by load
 * @param sizing the rule by which the tables got their sizes
 * @param matrixBytes bytes of all chunks
 * @param tries the tries whose pieces the tables hold
 */
record SnapshotSummary(
        String folder,
        String digest,
        BlockInfo block,
        long renewAt,
        long loadCheckBlocks,
        String sizing,
        long matrixBytes,
        List<TrieManifest> tries,
        List<Table> tables) {

    /**
     * One table in the summary of a snapshot.
     *
     * @param keysPerRow number of keys divided by number of rows
     */
    record Table(
            String name,
            String schema,
            long keys,
            double keysPerRow,
            int ways,
            long rowsPerWay,
            int rowBytes,
            int chunks,
            int chunkRows,
            long bytes) {
        static Table of(TableManifest table) {
            long rows = table.ways() * table.rowsPerWay();
            return new Table(
                    table.name(),
                    table.schema(),
                    table.keys(),
                    Math.rint(1e4 * table.keys() / rows) / 1e4,
                    table.ways(),
                    table.rowsPerWay(),
                    table.rowBytes(),
                    table.chunks().size(),
                    table.chunkRows(),
                    rows * table.rowBytes());
        }
    }

    static SnapshotSummary of(SnapshotDirectory snapshot) {
        return new SnapshotSummary(
                snapshot.folder().toString(),
                snapshot.digest().hex(),
                snapshot.manifest().block(),
                snapshot.manifest().renewAt(),
                LoadLimit.checkBlocksOf(snapshot.manifest()).orElse(0L),
                TableSizing.of(snapshot.manifest()).toString(),
                snapshot.manifest().matrixBytes(),
                snapshot.manifest().tries(),
                snapshot.manifest().tables().stream().map(Table::of).toList());
    }

    String text() {
        TextTable table = new TextTable(
                "TABLE", "SCHEMA", "KEYS", "KEYS/ROW", "WAYS", "ROWS/WAY", "ROW BYTES", "CHUNKS", "BYTES");
        for (Table t : tables) {
            table.row(
                    t.name,
                    t.schema,
                    t.keys,
                    String.format(Locale.ROOT, "%.4f", t.keysPerRow),
                    t.ways,
                    t.rowsPerWay,
                    t.rowBytes,
                    t.chunks,
                    t.bytes);
        }
        return String.join(
                System.lineSeparator(),
                "snapshot    " + folder,
                "digest      " + digest,
                "block       " + block.number() + "  " + block.hash(),
                "state root  " + block.stateRoot(),
                "renew at    " + renewAt
                        + (loadCheckBlocks == 0 ? "" : ", or by load, checked every " + loadCheckBlocks + " blocks"),
                "sizing      " + sizing,
                "size        " + new ByteSize(matrixBytes).display(),
                "",
                table + trieText());
    }

    private String trieText() {
        if (tries.isEmpty()) {
            return "";
        }
        TextTable text = new TextTable("TRIE", "LEAVES", "BRANCHES", "GROUPS", "LIMIT", "LEVELS");
        for (TrieManifest trie : tries) {
            text.row(trie.name(), trie.leaves(), trie.branches(), trie.groups(), trie.limit(), trie.levels());
        }
        return System.lineSeparator().repeat(2) + text;
    }
}
