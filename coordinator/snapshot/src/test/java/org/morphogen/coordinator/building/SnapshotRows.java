package org.morphogen.coordinator.building;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowItem;
import org.morphogen.row.RowTag;
import org.morphogen.row.RowValue;
import org.morphogen.snapshot.ChunkEntry;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.snapshot.TableManifest;

/** Looks keys up in a snapshot's files as a client would, without the privacy. */
public final class SnapshotRows implements AutoCloseable {
    private final Arena arena = Arena.ofConfined();
    private final Map<String, MemorySegment> chunks = new HashMap<>();
    private final TableManifest table;
    private final TableAddressing addressing;

    public SnapshotRows(Path folder, String tableName) throws IOException {
        SnapshotDirectory snapshot = SnapshotDirectory.open(folder);
        table = snapshot.manifest().table(tableName).orElseThrow();
        addressing = table.addressing();
        for (ChunkEntry chunk : table.chunks()) {
            try (FileChannel channel = FileChannel.open(snapshot.path(chunk.file()), StandardOpenOption.READ)) {
                chunks.put(chunk.file(), channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena));
            }
        }
    }

    public TableManifest table() {
        return table;
    }

    /**
     * Returns the values of the key's candidate rows that have its tag: one, unless the key is absent or the table is
     * wrong.
     */
    public List<RowValue> find(byte[] key) {
        return candidates(key).stream()
                .filter(row -> RowTag.matches(row, 0, addressing.tag(key)))
                .map(row -> table.rowSchema().decode(row))
                .toList();
    }

    /** Returns the contents that a table whose rows hold several items has under the key's tag. */
    public List<byte[]> findItems(byte[] key) {
        BinsN schema = (BinsN) table.rowSchema();
        return candidates(key).stream()
                .flatMap(row -> schema.items(row).orElseThrow().stream())
                .filter(item -> item.tag() == addressing.tag(key))
                .map(RowItem::content)
                .toList();
    }

    /** Returns the rows that may hold the key; each must have its seal. */
    private List<byte[]> candidates(byte[] key) {
        List<byte[]> found = new ArrayList<>();
        for (int way = 0; way < table.ways(); way++) {
            long at = addressing.row(way, key);
            ChunkEntry chunk = table.chunk(way, (int) (at / table.chunkRows()));
            long offset = (at - chunk.firstRow()) * table.rowBytes();
            byte[] row = new byte[table.rowBytes()];
            MemorySegment.copy(chunks.get(chunk.file()), ValueLayout.JAVA_BYTE, offset, row, 0, row.length);
            if (!table.rowSchema().seal().matches(way, at, row, 0, row.length)) {
                throw new AssertionError("the seal of row " + at + " in way " + way + " is wrong");
            }
            found.add(row);
        }
        return found;
    }

    @Override
    public void close() {
        arena.close();
    }
}
