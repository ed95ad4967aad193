package org.morphogen.node.layout;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * Where the bits of a chunk's rows lie in the machine's own memory. All engines that scan there read this layout; files
 * and answers hold plain rows.
 *
 * <p>Eight consecutive rows are a <i>group</i>. Bit c of all rows of a group (bit (c mod 8) of byte c / 8) is stored in
 * one byte, a <i>slice</i>, whose bit r belongs to the group's row r. The slices of 32 row bytes make a column block of
 * 256 bytes; if the row width is an odd multiple of 16, the last column block has 128 bytes. 128 groups are a
 * <i>tile</i>; the last tile of a chunk may have fewer. Within a tile the column blocks stand one behind the other, and
 * each holds the slices of all groups, group after group:
 *
 * <pre>
 * tile 0: block 0: group 0 (256 bytes), group 1, ... group 127
 *         block 1: group 0, ...
 * tile 1: ...
 * </pre>
 *
 * So a chunk takes as many bytes as its plain rows, and the selection bits of a group are one byte.
 *
 * @param rowBytes 16 to 4096, a multiple of 16
 * @param rows number of rows of the chunk, a multiple of 128
 */
public record SlicedLayout(int rowBytes, int rows) {
    public static final int GROUP_ROWS = 8;
    public static final int TILE_GROUPS = 128;
    public static final int TILE_ROWS = GROUP_ROWS * TILE_GROUPS;
    /** Number of bytes of each row that a whole column block has. */
    public static final int BLOCK_ROW_BYTES = 32;

    private static final int LINE_BYTES = 64;
    private static final int LEAST_ROWS = 128;
    private static final int MAX_ROW_BYTES = 4096;
    private static final long BYTE = 0xFFL;
    /** The lowest bit of each byte. */
    private static final long FIRST_BITS = 0x0101010101010101L;
    /** All bits of each byte but the highest. */
    private static final long ALL_BUT_LAST_BITS = 0x7F7F7F7F7F7F7F7FL;
    /** Bit i of byte i. */
    private static final long DIAGONAL = 0x8040201008040201L;
    /** A factor that brings the lowest bit of byte i to bit i of the highest byte. */
    private static final long GATHER = 0x0102040810204080L;

    private static final ValueLayout.OfLong WORD = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    public SlicedLayout {
        if (rowBytes < 16 || rowBytes > MAX_ROW_BYTES || rowBytes % 16 != 0) {
            throw new IllegalArgumentException("rowBytes: " + rowBytes + " is not a multiple of 16 from 16 to 4096");
        }
        if (rows < LEAST_ROWS || rows % LEAST_ROWS != 0) {
            throw new IllegalArgumentException("rows: " + rows + " is not a multiple of 128");
        }
    }

    /** Returns the size of the chunk in bytes. */
    public long bytes() {
        return (long) rows * rowBytes;
    }

    /** Returns the size of a whole tile (1024 rows) in bytes. */
    public int tileBytes() {
        return TILE_ROWS * rowBytes;
    }

    /**
     * Returns where the bits of one byte of a row begin: eight slices, which also have the bits of the seven other rows
     * of the group.
     */
    public long offset(int row, int rowByte) {
        int tile = row / TILE_ROWS;
        int group = row % TILE_ROWS / GROUP_ROWS;
        int groups = Math.min(TILE_GROUPS, (rows - tile * TILE_ROWS) / GROUP_ROWS);
        int block = rowByte / BLOCK_ROW_BYTES;
        int blockRowBytes = Math.min(BLOCK_ROW_BYTES, rowBytes - block * BLOCK_ROW_BYTES);
        return (long) tile * tileBytes()
                + (long) block * BLOCK_ROW_BYTES * GROUP_ROWS * groups
                + (long) group * blockRowBytes * GROUP_ROWS
                + (long) rowByte % BLOCK_ROW_BYTES * Byte.SIZE;
    }

    /**
     * Writes plain rows into the chunk, converting them to its memory layout.
     *
     * @param plain whole groups of eight rows, row after row
     * @param firstRow row of the chunk that {@code plain} begins with, a multiple of 8
     */
    public void write(MemorySegment plain, MemorySegment chunk, int firstRow) {
        int count = (int) (plain.byteSize() / rowBytes);
        for (int row = 0; row < count; row += GROUP_ROWS) {
            for (int at = 0; at < rowBytes; at += Long.BYTES) {
                slice(plain, (long) row * rowBytes + at, chunk, offset(firstRow + row, at));
            }
        }
    }

    /** Converts eight bytes of eight plain rows to slices, each of which has one bit of every row. */
    private void slice(MemorySegment plain, long from, MemorySegment chunk, long to) {
        long row0 = plain.get(WORD, from);
        long row1 = plain.get(WORD, from + rowBytes);
        long row2 = plain.get(WORD, from + 2L * rowBytes);
        long row3 = plain.get(WORD, from + 3L * rowBytes);
        long row4 = plain.get(WORD, from + 4L * rowBytes);
        long row5 = plain.get(WORD, from + 5L * rowBytes);
        long row6 = plain.get(WORD, from + 6L * rowBytes);
        long row7 = plain.get(WORD, from + 7L * rowBytes);
        for (int at = 0; at < Long.BYTES; at++) {
            int shift = at * Byte.SIZE;
            long square = (row0 >>> shift & BYTE)
                    | (row1 >>> shift & BYTE) << 8
                    | (row2 >>> shift & BYTE) << 16
                    | (row3 >>> shift & BYTE) << 24
                    | (row4 >>> shift & BYTE) << 32
                    | (row5 >>> shift & BYTE) << 40
                    | (row6 >>> shift & BYTE) << 48
                    | (row7 >>> shift & BYTE) << 56;
            chunk.set(WORD, to + (long) at * Long.BYTES, BitTransposer.transpose(square));
        }
    }

    /** Reads one row from the chunk and converts it back to a plain row. */
    public void read(MemorySegment chunk, int row, byte[] into, int intoOffset) {
        int bit = row % GROUP_ROWS;
        // The row's own bytes replace this one.
        into[intoOffset] = fetch(chunk, row);
        for (int block = 0; block < rowBytes; block += BLOCK_ROW_BYTES) {
            long slices = offset(row, block);
            int end = Math.min(BLOCK_ROW_BYTES, rowBytes - block);
            for (int at = 0; at < end; at++) {
                into[intoOffset + block + at] = byteOf(chunk.get(WORD, slices + (long) at * Long.BYTES), bit);
            }
        }
    }

    /** Reads the bytes of one row from {@code rowByte} on, until {@code into} is full. */
    public void readPart(MemorySegment chunk, int row, int rowByte, byte[] into) {
        for (int at = 0; at < into.length; at++) {
            into[at] = byteOf(chunk.get(WORD, offset(row, rowByte + at)), row % GROUP_ROWS);
        }
    }

    /** Returns the byte that one row has in eight slices. */
    private static byte byteOf(long slices, int bit) {
        return (byte) (((slices >>> bit & FIRST_BITS) * GATHER) >>> (Long.SIZE - Byte.SIZE));
    }

    /**
     * Reads a little of each cache line with slices of a row, and returns some byte that depends on all of them. The lines lie
     * far apart; so the processor fetches many at once, rather than one after another between conversions.
     */
    private byte fetch(MemorySegment chunk, int row) {
        long seen = 0;
        for (int block = 0; block < rowBytes; block += BLOCK_ROW_BYTES) {
            long slices = offset(row, block);
            int end = Math.min(BLOCK_ROW_BYTES, rowBytes - block) * Byte.SIZE;
            for (int line = 0; line < end; line += LINE_BYTES) {
                seen ^= chunk.get(WORD, slices + line);
            }
        }
        return (byte) seen;
    }

    /** Reads consecutive rows from the chunk and converts them back to plain rows, row after row. */
    public void read(MemorySegment chunk, int firstRow, int count, byte[] into, int intoOffset) {
        int row = firstRow;
        while (row < firstRow + count) {
            int at = intoOffset + (row - firstRow) * rowBytes;
            if (row % GROUP_ROWS == 0 && row + GROUP_ROWS <= firstRow + count) {
                readGroup(chunk, row, into, at);
                row += GROUP_ROWS;
            } else {
                read(chunk, row, into, at);
                row++;
            }
        }
    }

    private void readGroup(MemorySegment chunk, int firstRow, byte[] into, int intoOffset) {
        for (int at = 0; at < rowBytes; at++) {
            long square = BitTransposer.transpose(chunk.get(WORD, offset(firstRow, at)));
            for (int row = 0; row < GROUP_ROWS; row++) {
                into[intoOffset + row * rowBytes + at] = (byte) (square >>> (row * Byte.SIZE));
            }
        }
    }

    /** XORs {@code length} bytes of {@code diff} into a row of the chunk, from byte {@code rowByte} of the row on. */
    public void xor(MemorySegment chunk, int row, int rowByte, byte[] diff, int diffOffset, int length) {
        int bit = row % GROUP_ROWS;
        for (int at = 0; at < length; at++) {
            long offset = offset(row, rowByte + at);
            chunk.set(WORD, offset, chunk.get(WORD, offset) ^ (spread(diff[diffOffset + at]) << bit));
        }
    }

    /** Returns a word in whose byte i the lowest bit is bit i of {@code value}, and all others are 0. */
    private static long spread(byte value) {
        long oneInEachByte = ((value & BYTE) * FIRST_BITS) & DIAGONAL;
        return ((oneInEachByte + ALL_BUT_LAST_BITS) >>> (Byte.SIZE - 1)) & FIRST_BITS;
    }
}
