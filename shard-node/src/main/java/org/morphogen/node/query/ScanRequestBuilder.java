package org.morphogen.node.query;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.addressing.BatchCode;
import org.morphogen.addressing.Folds;
import org.morphogen.dpf.DpfKey;
import org.morphogen.dpf.DpfKeyCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.carousel.ScanRequest;
import org.morphogen.node.carousel.WayScan;
import org.morphogen.node.epoch.ChunkAtEpoch;
import org.morphogen.node.epoch.EpochTimeline;
import org.morphogen.node.generation.HeldGeneration;
import org.morphogen.node.memory.ChunkLease;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.WayKeys;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.TableManifest;

/**
 * Builds the scan request of one query: decodes the query's keys and looks up the chunks to scan, way by way. Not
 * thread-safe.
 */
final class ScanRequestBuilder {
    private final int party;
    private final TableManifest table;
    private final HeldGeneration generation;
    private final EpochTimeline.Pin epoch;
    private final ChunkGeometry geometry;
    private final List<WayScan> ways = new ArrayList<>();
    private final List<ChunkLease> leases = new ArrayList<>();

    /** Starts the scan request of a query. Takes over the pin that keeps the queried epoch readable. */
    ScanRequestBuilder(int party, TableManifest table, HeldGeneration generation, EpochTimeline.Pin epoch) {
        this.epoch = epoch;
        this.party = party;
        this.table = table;
        this.generation = generation;
        this.geometry = table.geometry();
    }

    /**
     * Adds one way of the table that the query asks for. Its number, its count of keys and its ranges must be checked
     * already.
     */
    void add(WayKeys way) {
        List<DpfKey> keys = keys(way, party, geometry.domain().depth());
        List<WayScan.Chunk> chunks = new ArrayList<>();
        for (ChunkRange range : way.getChunksList()) {
            for (int i = 0; i < range.getCount(); i++) {
                chunks.add(chunk(way.getWay(), range.getFirst() + i));
            }
        }
        ways.add(new WayScan(way.getWay(), keys, chunks, code(way)));
    }

    /** Adds the one way of a self-test, which must be checked already. Its keys may be those of either party. */
    void addSelfTest(WayKeys way, long row) {
        List<DpfKey> keys = way.getKeysList().stream()
                .map(key -> ofDepth(
                        DpfKeyCodec.decode(key.toByteArray()), geometry.domain().depth()))
                .toList();
        int index = way.getChunks(0).getFirst();
        ways.add(WayScan.selfTest(
                way.getWay(), keys, chunk(way.getWay(), index), (int) (row - geometry.firstRow(index))));
    }

    private Optional<BatchCode> code(WayKeys way) {
        if (way.getFolds() > 0) {
            return Optional.of(new Folds(way.getFolds(), way.getKeysCount(), table.rowBytes()));
        }
        return Optional.of(way.getLanes())
                .filter(lanes -> lanes > 0)
                .map(lanes ->
                        table.addressing().lanes(way.getWay(), lanes, way.getKeysCount() / lanes, table.rowBytes()));
    }

    ScanRequest build() {
        return new ScanRequest(ways, leases, Optional.of(epoch));
    }

    /** Gives up the request: releases the chunks and the epoch that were held for it. */
    void abandon() {
        leases.forEach(ChunkLease::close);
        epoch.close();
    }

    /** Decodes a way's keys, which must be for this party and a table of this depth. */
    static List<DpfKey> keys(WayKeys way, int party, int depth) {
        return way.getKeysList().stream().map(key -> key(key, party, depth)).toList();
    }

    private static DpfKey key(ByteString encoded, int party, int depth) {
        DpfKey key = DpfKeyCodec.decode(encoded.toByteArray());
        if (key.party() != party) {
            throw FailureReason.KEY_OF_OTHER_PARTY.because(
                    "keys: a key is for the other party; this node belongs to party " + party + ".");
        }
        return ofDepth(key, depth);
    }

    private static DpfKey ofDepth(DpfKey key, int depth) {
        if (key.depth() != depth) {
            throw FailureReason.KEY_DEPTH_WRONG.because(
                    "keys: a key has depth " + key.depth() + ", but the table's depth is " + depth + ".");
        }
        return key;
    }

    private WayScan.Chunk chunk(int way, int index) {
        ChunkId id = new ChunkId(table.name(), way, index);
        ChunkAtEpoch chunk = generation.chunk(id, epoch.epoch()).orElseThrow(() -> notHeld(id));
        ChunkLease lease = chunk.chunk().lease().orElseThrow(() -> notHeld(id));
        leases.add(lease);
        return WayScan.Chunk.of(index, lease, chunk);
    }

    private static MorphogenException notHeld(ChunkId id) {
        return FailureReason.CHUNK_NOT_HELD.because(
                "chunks: this node does not hold chunk " + id + " (it may still be loading).");
    }
}
