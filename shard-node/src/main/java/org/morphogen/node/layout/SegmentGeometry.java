package org.morphogen.node.layout;

import org.morphogen.dpf.DpfDomain;
import org.morphogen.snapshot.ChunkGeometry;

/**
 * How the chunks of a table are divided into segments. A segment consists of the rows below one node of the DPF tree,
 * about as many as are scanned at once. If the last chunk of a way is shorter than the others, its last segment may be
 * shorter too.
 *
 * @param rowBytes row width of the table
 * @param level level of the DPF tree at which each node is one segment
 * @param segmentRows rows of a segment, a power of two, at least 128
 * @param segmentsPerChunk segments of a chunk of full length
 */
public record SegmentGeometry(int rowBytes, int level, int segmentRows, int segmentsPerChunk) {
    /**
     * Returns how the chunks of a table are divided into segments.
     *
     * @param segmentBytes maximum size of a segment; if a tile of rows is larger, a segment is one tile
     */
    public static SegmentGeometry of(ChunkGeometry chunks, long segmentBytes) {
        int chunkLeaves = (int) Math.min(
                chunks.chunkRows() / DpfDomain.ROWS_PER_LEAF, chunks.domain().leaves());
        int rows = Integer.highestOneBit(
                Math.clamp(segmentBytes / chunks.rowBytes(), SlicedLayout.TILE_ROWS, Integer.MAX_VALUE));
        int leaves = Math.min(chunkLeaves, rows / DpfDomain.ROWS_PER_LEAF);
        return new SegmentGeometry(
                chunks.rowBytes(),
                chunks.domain().depth() - Integer.numberOfTrailingZeros(leaves),
                leaves * DpfDomain.ROWS_PER_LEAF,
                chunkLeaves / leaves);
    }

    /** Returns the size of a segment of full length in bytes. */
    public long segmentBytes() {
        return (long) segmentRows * rowBytes;
    }

    /** Returns how many DPF leaves a segment of full length has. */
    public int segmentLeaves() {
        return segmentRows / DpfDomain.ROWS_PER_LEAF;
    }

    /** Returns the DPF tree node of a chunk's first segment. */
    public long firstNode(int chunk) {
        return (long) chunk * segmentsPerChunk;
    }

    /** Returns how many segments a chunk of {@code chunkBytes} bytes has. */
    public int usedSegments(long chunkBytes) {
        return (int) ((chunkBytes + segmentBytes() - 1) / segmentBytes());
    }
}
