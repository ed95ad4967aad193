package org.morphogen.node.memory;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.morphogen.row.RowSchema;

/**
 * A chunk's rows in the memory where they are scanned. Callers write and read plain rows; only the implementation and
 * the engine that scans them know how the rows are stored. Two objects are never equal, whatever their rows.
 *
 * <p>Many threads may read and scan at once. A caller that writes or XORs ensures that nothing reads or scans those
 * rows meanwhile. If the memory itself fails, as that of a GPU can, every method but those for sizes may throw.
 */
public interface ChunkRows {
    /** Returns the width of a row in bytes. */
    int rowBytes();

    /** Returns the number of rows, a multiple of 128. */
    int rows();

    /** Returns the size of all rows in bytes. */
    default long bytes() {
        return (long) rows() * rowBytes();
    }

    /**
     * Writes plain rows while the chunk is being loaded. The work may continue after this method has returned, but
     * {@code plain} can be reused at once.
     *
     * @param plain whole groups of 8 rows, row after row
     * @param firstRow row that {@code plain} begins with, a multiple of 1024
     */
    void write(MemorySegment plain, int firstRow);

    /** Writes the rows that remain in a buffer. */
    default void write(ByteBuffer plain, int firstRow) {
        write(MemorySegment.ofBuffer(plain), firstRow);
    }

    /**
     * Waits until all rows of the chunk that is being loaded are in place. Call it after the last write and before any
     * other use of the rows.
     */
    default void written() {}

    /** Reads consecutive rows of the chunk as plain rows, row after row. */
    void read(int firstRow, int count, byte[] into, int intoOffset);

    /** Returns what reads many rows at once, if each {@link #read} has a high fixed cost, as on a GPU. */
    default Optional<RowGatherer> gatherer() {
        return Optional.empty();
    }

    /**
     * Returns whether a row may have an item with this tag. Where finding out takes no less than reading the row, the answer
     * is yes.
     */
    default boolean mayHave(long tag, int row, RowSchema schema) {
        return true;
    }

    /**
     * XORs differences into rows of the chunk. If this fails, some of the differences may be in the rows and others
     * not.
     */
    void xor(RowDifferences diffs);

    /**
     * Whether the rows are lost until the node is restarted, because their memory, such as that of a GPU, has failed.
     * Deltas need not be merged into lost rows any more.
     */
    default boolean isLost() {
        return false;
    }

    /**
     * Frees the memory of the rows. Called once, when nothing uses the rows any more, possibly before all of them were
     * written.
     */
    void free();
}
