package org.morphogen.coordinator.upkeep.saving;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.morphogen.coordinator.building.InspectedRows;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.CopyPart;
import org.morphogen.runtime.disk.NewFile;
import org.morphogen.snapshot.ChunkDigest;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.TableManifest;

/** Takes the parts of a chunk as a node sends them, checks every row, and writes them to a file. */
final class SavedChunk {
    private final Epoch at;
    private final long bytes;
    private final NewFile file;
    private final ChunkDigest digest;
    private final InspectedRows rows;
    private long written;
    private Optional<Bytes32> whole = Optional.empty();

    /**
     * The result of saving a chunk.
     *
     * @param keys number of keys in its rows
     */
    record Whole(Bytes32 digest, long keys) {}

    /**
     * Creates a receiver of one chunk.
     *
     * @param at the epoch that the rows must be of
     */
    SavedChunk(Epoch at, TableManifest table, ChunkId chunk, NewFile file) {
        this.at = at;
        this.bytes = table.geometry().bytes(chunk.index());
        this.file = file;
        this.digest = new ChunkDigest(table.rowBytes());
        this.rows = new InspectedRows(
                table.rowSchema(), chunk.way(), table.geometry().firstRow(chunk.index()), chunk.toString());
    }

    void add(CopyPart part) {
        switch (part.getPartCase()) {
            case START ->
                require(
                        DeltaCodec.read(part.getStart().getEpoch()).equals(at),
                        "its window has left epoch " + at.number() + " behind");
            case DATA -> add(part.getData().toByteArray());
            case END -> {
                Bytes32 received = digest.finish();
                require(
                        written == bytes
                                && DeltaCodec.bytes(received)
                                        .equals(part.getEnd().getSha256()),
                        "it sent " + written + " of " + bytes + " bytes, or their checksum is wrong");
                whole = Optional.of(received);
            }
            case PART_NOT_SET -> require(false, "it sent an unknown message");
        }
    }

    private void add(byte[] next) {
        written += next.length;
        require(written <= bytes, "it sent more than the chunk has");
        rows.add(next, next.length);
        digest.update(ByteBuffer.wrap(next));
        try {
            file.append(ByteBuffer.wrap(next));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns what is in the file once all rows are. */
    Whole finish() throws IOException {
        require(whole.isPresent(), "it stopped early");
        file.finish();
        return new Whole(whole.orElseThrow(), rows.keys());
    }

    private static void require(boolean right, String problem) {
        if (!right) {
            throw FailureReason.UNAVAILABLE.because("The node cannot supply the chunk: " + problem + ".");
        }
    }
}
