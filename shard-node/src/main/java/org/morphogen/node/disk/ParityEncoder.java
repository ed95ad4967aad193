package org.morphogen.node.disk;

import com.google.common.base.Preconditions;
import java.nio.ByteBuffer;

/** Computes what follows a file's data in a {@link ParityLayout}, while the data is written. Not thread-safe. */
public final class ParityEncoder {
    private final long dataBytes;
    private final ParityLayout layout;
    private final byte[][] columns;
    private final int[] checksums;
    private final byte[] sector = new byte[ParityLayout.SECTOR_BYTES];

    /** Enters the parity last, because a file's header is known last. */
    private final byte[] first = new byte[ParityLayout.SECTOR_BYTES];

    private long position;

    /** Starts after the header, which is shorter than a sector. */
    public ParityEncoder(int headerBytes, long bodyBytes) {
        this.dataBytes = headerBytes + bodyBytes;
        this.layout = ParityLayout.ofData(dataBytes);
        this.columns = new byte[layout.columns()][ParityLayout.SECTOR_BYTES];
        this.checksums = new int[layout.sectors()];
        this.position = headerBytes;
    }

    /** Adds the next bytes of the body, and leaves the buffer as it is. */
    public void update(ByteBuffer body) {
        ByteBuffer rest = body.slice();
        while (rest.hasRemaining()) {
            int index = (int) (position / sector.length);
            int offset = (int) (position % sector.length);
            int count = Math.min(rest.remaining(), sector.length - offset);
            rest.get(index == 0 ? first : sector, offset, count);
            position += count;
            if (index > 0 && offset + count == sector.length) {
                add(index, sector);
            }
        }
    }

    /** Returns the bytes that follow the body. Call it once, and after the whole body. */
    public ByteBuffer finish(ByteBuffer header) {
        Preconditions.checkState(position == dataBytes, "got %s of %s bytes", position, dataBytes);
        int padding = Math.floorMod(-dataBytes, sector.length);
        update(ByteBuffer.allocate(padding));
        header.get(header.position(), first, 0, header.remaining());
        add(0, first);
        ByteBuffer trailer =
                ByteBuffer.allocate((int) (layout.fileBytes() - dataBytes)).position(padding);
        for (byte[] column : columns) {
            trailer.put(column);
        }
        trailer.asIntBuffer().put(checksums);
        return trailer.clear();
    }

    private void add(int index, byte[] bytes) {
        checksums[index] = ParityLayout.checksum(bytes);
        ParityLayout.xor(bytes, columns[index % columns.length]);
    }
}
