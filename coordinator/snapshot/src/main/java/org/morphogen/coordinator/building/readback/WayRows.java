package org.morphogen.coordinator.building.readback;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import org.morphogen.failure.FailureReason;
import org.morphogen.snapshot.ChunkEntry;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.snapshot.TableManifest;

/** Reads the rows of one way, a block of neighbouring rows at a time. Not thread-safe. */
final class WayRows implements AutoCloseable {
    private static final int BLOCK_BYTES = 1 << 20;

    private final SnapshotDirectory snapshot;
    private final TableManifest table;
    private final int way;
    private final int blockRows;
    /** The chunk that was read last. */
    private final List<OpenChunk> open = new ArrayList<>(1);

    private record OpenChunk(int index, FileChannel file) {}

    WayRows(SnapshotDirectory snapshot, TableManifest table, int way) {
        this.snapshot = snapshot;
        this.table = table;
        this.way = way;
        this.blockRows = Math.min(table.chunkRows(), Integer.highestOneBit(BLOCK_BYTES / table.rowBytes()));
    }

    int blocks() {
        return (int) Math.ceilDiv(table.rowsPerWay(), blockRows);
    }

    /** Returns the block that a row is in. */
    int blockOf(long row) {
        return (int) (row / blockRows);
    }

    long firstRow(int block) {
        return (long) block * blockRows;
    }

    /** Reads a block. */
    byte[] read(int block) throws IOException {
        ChunkEntry chunk = table.chunk(way, (int) (firstRow(block) / table.chunkRows()));
        long skipped = firstRow(block) - chunk.firstRow();
        byte[] rows = new byte[(int) Math.min(blockRows, chunk.rows() - skipped) * table.rowBytes()];
        ByteBuffer into = ByteBuffer.wrap(rows);
        FileChannel file = open(chunk);
        while (into.hasRemaining()) {
            if (file.read(into, skipped * table.rowBytes() + into.position()) < 0) {
                throw FailureReason.SNAPSHOT_INVALID.because(snapshot.path(chunk.file()) + " is truncated.");
            }
        }
        return rows;
    }

    private FileChannel open(ChunkEntry chunk) throws IOException {
        if (open.isEmpty() || open.getFirst().index != chunk.index()) {
            close();
            open.add(new OpenChunk(chunk.index(), FileChannel.open(snapshot.path(chunk.file()))));
        }
        return open.getFirst().file;
    }

    @Override
    public void close() throws IOException {
        if (!open.isEmpty()) {
            open.removeFirst().file.close();
        }
    }
}
