package org.morphogen.epoch;

import java.util.Arrays;
import org.morphogen.hash.Sha256;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.TableManifest;

/**
 * The entries of a delta for one chunk: the numbers of the changed rows, ascending, each with the XOR difference of the
 * row's bytes. An entry contains only the <i>runs</i> of the difference and leaves out the gaps between them, which are
 * 8 zeros or more:
 *
 * <pre>
 * u32 row number within the chunk | u16 runs | for each run: u16 offset in the row, u16 length, bytes    big endian
 * </pre>
 *
 * <p>A run neither begins nor ends with a zero, so there is one form for each difference. Rows have at most 4096 bytes,
 * and therefore at most 456 runs. Public data. Immutable as long as no caller writes to {@link #entries}; thread-safe.
 */
public final class DeltaPiece {
    /** Least number of consecutive zeros that an entry leaves out between two runs. */
    static final int GAP_BYTES = 8;

    private final ChunkId chunk;
    private final int rowBytes;
    private final byte[] entries;
    /** For each entry its row number, in the upper half, and the position of its number of runs. Ascending. */
    private final long[] index;

    /**
     * Creates the changes of one chunk; keeps the array {@code entries} without copying it. Fails with
     * IllegalArgumentException unless the entries are complete, ascending and in the form that
     * {@link DeltaPieceBuilder} writes.
     */
    public DeltaPiece(ChunkId chunk, int rowBytes, byte[] entries) {
        this.chunk = chunk;
        this.rowBytes = rowBytes;
        this.entries = entries;
        this.index = new EntryReader(chunk, rowBytes, entries).index();
    }

    /**
     * Checks that the table has this chunk and that the chunk has all changed rows; returns this object, or fails with
     * IllegalArgumentException.
     */
    public DeltaPiece within(TableManifest table) {
        if (chunk.way() >= table.ways() || chunk.index() >= table.geometry().chunksPerWay()) {
            throw invalid(chunk, "refers to a chunk that the table does not have");
        }
        if (row(count() - 1) >= table.geometry().rows(chunk.index())) {
            throw invalid(chunk, "has a row past the chunk's end");
        }
        return this;
    }

    /** Returns the chunk that the entries change. */
    public ChunkId chunk() {
        return chunk;
    }

    /** Returns the length of a row in bytes. */
    public int rowBytes() {
        return rowBytes;
    }

    /** Returns the number of entries, at least 1. */
    public int count() {
        return index.length;
    }

    /** Returns the row number, within the chunk, of the row that an entry changes. */
    public int row(int entry) {
        return (int) (index[entry] >>> Integer.SIZE);
    }

    /** XORs the difference of an entry's row into the row that begins at {@code at} in {@code into}. */
    public void xorInto(int entry, byte[] into, int at) {
        EntryRuns run = new EntryRuns();
        run.begin(this, entry);
        while (run.next()) {
            int to = at + run.offset();
            for (int i = 0; i < run.length(); i++) {
                into[to + i] ^= entries[run.at() + i];
            }
        }
    }

    /** Returns the encoded entries, as they are hashed and stored. The caller must not write to the array. */
    public byte[] entries() {
        return entries;
    }

    /** Returns the position in {@link #entries} of an entry's number of runs, which the runs follow. */
    int runsAt(int entry) {
        return (int) index[entry];
    }

    /**
     * Returns the index of the first entry whose row number is at least {@code row}; {@link #count} if there is none.
     */
    public int firstFrom(int row) {
        // No entry is found, since none begins at position 0: the result tells where this row's entry would stand.
        return -Arrays.binarySearch(index, (long) row << Integer.SIZE) - 1;
    }

    /** Returns the chunk and the SHA-256 of its entries, as the delta's header contains them. */
    public DeltaPieceDigest digest() {
        return new DeltaPieceDigest(chunk, Sha256.of(entries));
    }

    static IllegalArgumentException invalid(ChunkId chunk, String what) {
        return new IllegalArgumentException("pieces: the piece for chunk " + chunk + " " + what);
    }
}
