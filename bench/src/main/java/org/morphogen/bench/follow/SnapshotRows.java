package org.morphogen.bench.follow;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.morphogen.coordinator.following.delta.RowPlace;
import org.morphogen.coordinator.following.delta.RowReader;
import org.morphogen.snapshot.ChunkEntry;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.snapshot.TableManifest;

/** Reads rows from a snapshot's files. Thread-safe. */
final class SnapshotRows implements AutoCloseable {
    private final Arena arena = Arena.ofShared();
    private final Map<String, MemorySegment> chunks = new HashMap<>();

    SnapshotRows(SnapshotDirectory snapshot) throws IOException {
        for (TableManifest table : snapshot.manifest().tables()) {
            for (ChunkEntry chunk : table.chunks()) {
                try (FileChannel file = FileChannel.open(snapshot.path(chunk.file()))) {
                    chunks.put(chunk.file(), file.map(FileChannel.MapMode.READ_ONLY, 0, file.size(), arena));
                }
            }
        }
    }

    RowReader reader(TableManifest table) {
        return places -> places.stream().map(place -> read(table, place)).toList();
    }

    private byte[] read(TableManifest table, RowPlace place) {
        ChunkEntry chunk = table.chunk(place.way(), (int) (place.row() / table.chunkRows()));
        byte[] row = new byte[table.rowBytes()];
        MemorySegment.copy(
                Optional.ofNullable(chunks.get(chunk.file())).orElseThrow(),
                ValueLayout.JAVA_BYTE,
                (place.row() - chunk.firstRow()) * row.length,
                row,
                0,
                row.length);
        return row;
    }

    @Override
    public void close() {
        arena.close();
    }
}
