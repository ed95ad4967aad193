package org.morphogen.node.control;

import com.google.protobuf.ByteString;
import java.util.List;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.epoch.KnownEpoch;
import org.morphogen.node.epoch.LiveChunk;
import org.morphogen.node.generation.HeldGeneration;
import org.morphogen.node.memory.ChunkLease;
import org.morphogen.protocol.v1.ReadRowsResponse;
import org.morphogen.protocol.v1.WayRowNumbers;
import org.morphogen.protocol.v1.WayRows;
import org.morphogen.row.RowSchema;
import org.morphogen.row.RowTag;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.TableManifest;

/** Reads rows of one table for a coordinator, as they were at an epoch. Used for one call; not thread-safe. */
final class RowReading {
    private final HeldGeneration held;
    private final TableManifest table;
    private final RowSchema schema;
    private final KnownEpoch at;
    private final byte[] row;
    private final ReadRowsResponse.Builder answer = ReadRowsResponse.newBuilder();
    /** How many of the requested rows were looked at, through all ways. */
    private int seen;

    RowReading(HeldGeneration held, TableManifest table, KnownEpoch at) {
        this.held = held;
        this.table = table;
        this.schema = table.rowSchema();
        this.at = at;
        this.row = new byte[table.rowBytes()];
    }

    ReadRowsResponse read(List<WayRowNumbers> ways) {
        ways.forEach(this::read);
        return answer.build();
    }

    private void read(WayRowNumbers way) {
        if (way.getWay() < 0 || way.getWay() >= table.ways()) {
            throw FailureReason.WAY_UNKNOWN.because("ways: the table has ways 0 to " + (table.ways() - 1) + ".");
        }
        if (way.getTagsCount() != 0 && way.getTagsCount() != way.getRowsCount()) {
            throw FailureReason.REQUEST_INVALID.because("tags: are not as many as rows.");
        }
        // Most rows with a tag are left out, so the answer grows as needed.
        ByteString.Output rows = ByteString.newOutput(row.length);
        for (int i = 0; i < way.getRowsCount(); i++) {
            long tag = way.getTagsCount() == 0 ? RowTag.NONE : way.getTags(i);
            if (read(way.getWay(), way.getRows(i), tag)) {
                rows.write(row, 0, row.length);
            } else {
                answer.addLeftOut(seen);
            }
            seen++;
        }
        answer.addWays(WayRows.newBuilder().setWay(way.getWay()).setRows(rows.toByteString()));
    }

    /** Reads a row into {@link #row}, unless it lacks an item with this tag; returns whether it was read. */
    private boolean read(int way, long number, long tag) {
        ChunkGeometry geometry = table.geometry();
        if (number < 0 || number >= geometry.rowsPerWay()) {
            throw FailureReason.REQUEST_INVALID.because("rows: a number is past the way's end.");
        }
        ChunkId id = new ChunkId(table.name(), way, (int) (number / geometry.chunkRows()));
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
        return EpochControl.notHeld("rows", id);
    }
}
