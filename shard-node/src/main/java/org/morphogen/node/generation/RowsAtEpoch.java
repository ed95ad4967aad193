package org.morphogen.node.generation;

import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.epoch.KnownEpoch;
import org.morphogen.node.epoch.LiveChunk;
import org.morphogen.node.memory.ChunkLease;
import org.morphogen.row.RowSchema;
import org.morphogen.row.RowTag;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.TableManifest;

/** Reads single rows of one table, as they were at an epoch that the caller has pinned. Never for a private query. */
public final class RowsAtEpoch {
    private final HeldGeneration held;
    private final String table;
    private final ChunkGeometry geometry;
    private final RowSchema schema;
    private final KnownEpoch at;

    public RowsAtEpoch(HeldGeneration held, TableManifest table, KnownEpoch at) {
        this.held = held;
        this.table = table.name();
        this.geometry = table.geometry();
        this.schema = table.rowSchema();
        this.at = at;
    }

    /**
     * Reads a row into {@code row}, unless it lacks an item with this tag; returns whether it was read.
     *
     * @param tag {@link RowTag#NONE} for any row
     */
    public boolean read(int way, long number, long tag, byte[] row) {
        if (number < 0 || number >= geometry.rowsPerWay()) {
            throw FailureReason.REQUEST_INVALID.because("rows: a number is past the way's end.");
        }
        ChunkId id = new ChunkId(table, way, (int) (number / geometry.chunkRows()));
        int inChunk = (int) (number % geometry.chunkRows());
        LiveChunk chunk = held.chunk(id, at).orElseThrow(() -> notHeld(id)).chunk();
        try (ChunkLease lease = chunk.lease().orElseThrow(() -> notHeld(id))) {
            if (tag != RowTag.NONE && !chunk.mayHave(tag, lease.rows(), inChunk, at, schema)) {
                return false;
            }
            chunk.read(lease.rows(), inChunk, 1, at, row);
            return tag == RowTag.NONE || schema.has(tag, row);
        }
    }

    private static MorphogenException notHeld(ChunkId id) {
        return FailureReason.CHUNK_NOT_HELD.because("rows: this node does not hold chunk " + id + ", or not yet.");
    }
}
