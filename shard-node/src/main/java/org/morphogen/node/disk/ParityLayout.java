package org.morphogen.node.disk;

import java.util.Optional;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * The layout of a file with parity, in sectors of {@value #SECTOR_BYTES} bytes:
 *
 * <pre>
 * data, padded with zeros | one parity sector for each column | CRC-32C of each data sector, big endian
 * </pre>
 *
 * <p>Data sectors are dealt to the columns in turn, and a parity sector is the XOR of its column. So one sector of every
 * column can be rebuilt, and thus a run of damage wherever it begins.
 *
 * @param sectors the number of data sectors
 */
record ParityLayout(int sectors) {
    static final int SECTOR_BYTES = 4096;

    /** Covers any run of 4 MiB, the largest part of a chunk. */
    private static final int MAX_COLUMNS = 1025;

    /** Bounds the cost for small chunks at about 3%. */
    private static final int MIN_COLUMN_SECTORS = 32;

    /** Twice the largest chunk. */
    private static final int MAX_SECTORS = 1 << 19;

    static ParityLayout ofData(long bytes) {
        return new ParityLayout(Math.toIntExact(Math.ceilDiv(bytes, SECTOR_BYTES)));
    }

    /** The length alone tells the layout, since any byte of the file may be the damaged one. */
    static Optional<ParityLayout> ofFile(long bytes) {
        return IntStream.rangeClosed(1, (int) Math.min(MAX_SECTORS, bytes / SECTOR_BYTES))
                .mapToObj(ParityLayout::new)
                .filter(layout -> layout.fileBytes() == bytes)
                .findFirst();
    }

    int columns() {
        return Math.clamp(sectors / MIN_COLUMN_SECTORS, 1, MAX_COLUMNS);
    }

    long checksumsAt() {
        return (long) (sectors + columns()) * SECTOR_BYTES;
    }

    long fileBytes() {
        return checksumsAt() + (long) sectors * Integer.BYTES;
    }

    static int checksum(byte[] sector) {
        CRC32C checksum = new CRC32C();
        checksum.update(sector);
        return (int) checksum.getValue();
    }

    static void xor(byte[] sector, byte[] into) {
        for (int i = 0; i < SECTOR_BYTES; i++) {
            into[i] ^= sector[i];
        }
    }
}
