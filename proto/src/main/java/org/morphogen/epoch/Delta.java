package org.morphogen.epoch;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.TableManifest;

/**
 * The changes that one block makes to the matrix, with one piece for each changed chunk. A node's delta may have only
 * the pieces of the chunks that the node holds. Immutable and thread-safe.
 *
 * @param header describes the changes of all chunks, whichever pieces are present
 * @param overflow what changes in the {@link Overflow}, whichever pieces are present
 * @param pieces changes of each chunk, by chunk
 */
public record Delta(DeltaHeader header, OverflowChange overflow, Map<ChunkId, DeltaPiece> pieces) {
    /**
     * Maximum bytes of all entries of a delta together. A block of 200 million gas that was prepared to change as many rows
     * as it can takes some 610 MB, and 1.19 GB if every byte of those rows changed. Processes need more than their usual heap
     * for such a delta.
     */
    public static final int MAX_BYTES = 1280 << 20;

    public Delta {
        pieces = Map.copyOf(pieces);
    }

    /** Returns a delta of these pieces, in any order; fails with IllegalArgumentException when a chunk has two. */
    public static Delta of(DeltaHeader header, OverflowChange overflow, List<DeltaPiece> pieces) {
        Map<ChunkId, DeltaPiece> byChunk = new HashMap<>();
        for (DeltaPiece piece : pieces) {
            if (byChunk.put(piece.chunk(), piece) != null) {
                throw new IllegalArgumentException("pieces: chunk " + piece.chunk() + " appears twice");
            }
        }
        return new Delta(header, overflow, byChunk);
    }

    /**
     * Checks the delta against the snapshot's manifest; fails with IllegalArgumentException. Every piece must have the
     * digest that the header states and lie inside the matrix. No piece of a held chunk may be missing. What enters the
     * overflow must fit its table.
     */
    public void check(Manifest manifest, Set<ChunkId> held) {
        overflow.entering().forEach(entry -> entry.within(table(manifest, entry.table())));
        Map<ChunkId, DeltaPiece> unstated = new TreeMap<>(pieces);
        for (DeltaPieceDigest stated : header.pieces()) {
            DeltaPiece piece = unstated.remove(stated.chunk());
            if (piece == null) {
                if (held.contains(stated.chunk())) {
                    throw new IllegalArgumentException("pieces: the piece for chunk " + stated.chunk() + " is missing");
                }
            } else if (!piece.within(table(manifest, stated.chunk().table()))
                    .digest()
                    .equals(stated)) {
                throw new IllegalArgumentException(
                        "pieces: the piece for chunk " + stated.chunk() + " does not match the digest in the header");
            }
        }
        if (!unstated.isEmpty()) {
            throw new IllegalArgumentException("pieces: the header lists no piece for "
                    + unstated.keySet().iterator().next());
        }
    }

    /** Returns this delta with only the pieces of these chunks. */
    public Delta only(Set<ChunkId> chunks) {
        Map<ChunkId, DeltaPiece> kept = new HashMap<>(pieces);
        kept.keySet().retainAll(chunks);
        return new Delta(header, overflow, kept);
    }

    /** Returns the length in bytes of all entries of the delta together. */
    public long entryBytes() {
        return pieces.values().stream()
                .mapToLong(piece -> piece.entries().length)
                .sum();
    }

    private static TableManifest table(Manifest manifest, String name) {
        return manifest.table(name)
                .orElseThrow(() -> new IllegalArgumentException("pieces or overflow: no table " + name));
    }
}
