package org.morphogen.node.generation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.epoch.GatheredRows;
import org.morphogen.node.epoch.KnownEpoch;
import org.morphogen.node.epoch.LiveChunk;
import org.morphogen.node.memory.ChunkLease;
import org.morphogen.node.memory.ChunkRows;
import org.morphogen.node.memory.RowGatherer;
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
     * A row to read.
     *
     * @param tag of the item that is looked for; {@link RowTag#NONE} for any row
     */
    public record Wanted(int way, long number, long tag) {}

    /** Returns the rows in their order, but for those that lack an item with their tag. A GPU reads all of its own at once. */
    public List<Optional<byte[]>> read(List<Wanted> wanted) {
        List<Optional<byte[]>> found = new ArrayList<>(Collections.nCopies(wanted.size(), Optional.empty()));
        Map<LiveChunk, ChunkLease> leases = new HashMap<>();
        Map<RowGatherer, GatheredRows> gathered = new HashMap<>();
        try {
            IntStream.range(0, wanted.size()).forEach(i -> {
                long tag = wanted.get(i).tag();
                LiveChunk chunk = chunkOf(wanted.get(i));
                int inChunk = (int) (wanted.get(i).number() % geometry.chunkRows());
                ChunkRows rows =
                        leases.computeIfAbsent(chunk, RowsAtEpoch::lease).rows();
                Consumer<byte[]> receiver =
                        row -> found.set(i, Optional.of(row).filter(_ -> tag == RowTag.NONE || schema.has(tag, row)));
                Optional<RowGatherer> gatherer = rows.gatherer();
                if (gatherer.isPresent()) {
                    gathered.computeIfAbsent(gatherer.get(), GatheredRows::new)
                            .add(chunk, new RowGatherer.Place(rows, inChunk), receiver);
                } else if (tag == RowTag.NONE || chunk.mayHave(tag, rows, inChunk, at, schema)) {
                    byte[] row = new byte[rows.rowBytes()];
                    chunk.read(rows, inChunk, 1, at, row);
                    receiver.accept(row);
                }
            });
            gathered.values().forEach(ofDevice -> ofDevice.read(at));
            return found;
        } finally {
            leases.values().forEach(ChunkLease::close);
        }
    }

    private LiveChunk chunkOf(Wanted row) {
        if (row.number() < 0 || row.number() >= geometry.rowsPerWay()) {
            throw FailureReason.REQUEST_INVALID.because("rows: a row number is past the end of the way.");
        }
        ChunkId id = new ChunkId(table, row.way(), (int) (row.number() / geometry.chunkRows()));
        return held.chunk(id, at).orElseThrow(() -> notHeld(id)).chunk();
    }

    private static ChunkLease lease(LiveChunk chunk) {
        return chunk.lease().orElseThrow(() -> notHeld(chunk.id()));
    }

    private static MorphogenException notHeld(ChunkId id) {
        return FailureReason.CHUNK_NOT_HELD.because(
                "rows: this node does not hold chunk " + id + " (it may still be loading).");
    }
}
