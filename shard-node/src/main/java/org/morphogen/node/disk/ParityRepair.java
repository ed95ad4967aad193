package org.morphogen.node.disk;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;

/**
 * Rebuilds the damaged sectors of a file in place. It overwrites only a damaged sector, and only with bytes that have its
 * checksum, so a crash loses nothing, and the disk needs no room for a copy.
 */
public final class ParityRepair {
    private final FileChannel file;
    private final ParityLayout layout;
    private final ByteBuffer checksums;

    private ParityRepair(FileChannel file, ParityLayout layout) {
        this.file = file;
        this.layout = layout;
        this.checksums = ByteBuffer.allocate(layout.sectors() * Integer.BYTES);
    }

    /** Returns the number of rebuilt sectors; 0 also for a file without parity. Only the data's digest tells whether that was all. */
    public static int repair(Path path) {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            Optional<ParityLayout> layout = ParityLayout.ofFile(file.size());
            return layout.isPresent() ? new ParityRepair(file, layout.get()).run() : 0;
        } catch (IOException e) {
            throw StorageFailures.failed("repair", path, e);
        }
    }

    private int run() throws IOException {
        read(checksums, layout.checksumsAt());
        byte[][] columns = new byte[layout.columns()][];
        for (int column = 0; column < columns.length; column++) {
            columns[column] = sector(layout.sectors() + column);
        }
        BitSet damaged = new BitSet();
        for (int index = 0; index < layout.sectors(); index++) {
            byte[] sector = sector(index);
            if (isIntact(index, sector)) {
                ParityLayout.xor(sector, columns[index % columns.length]);
            } else {
                damaged.set(index);
            }
        }
        int[] rebuilt = damaged.stream()
                .filter(index -> isIntact(index, columns[index % columns.length]))
                .toArray();
        for (int index : rebuilt) {
            ByteBuffer sector = ByteBuffer.wrap(columns[index % columns.length]);
            while (sector.hasRemaining()) {
                file.write(sector, (long) index * ParityLayout.SECTOR_BYTES + sector.position());
            }
        }
        file.force(false);
        return rebuilt.length;
    }

    private boolean isIntact(int index, byte[] sector) {
        return ParityLayout.checksum(sector) == checksums.getInt(index * Integer.BYTES);
    }

    private byte[] sector(int index) throws ClosedChannelException {
        byte[] sector = new byte[ParityLayout.SECTOR_BYTES];
        try {
            read(ByteBuffer.wrap(sector), (long) index * sector.length);
        } catch (ClosedChannelException e) {
            throw e;
        } catch (IOException _) {
            // An unreadable sector counts as damaged, even if it held zeros: writing it makes the disk remap it.
            Arrays.fill(sector, (byte) 0xa5);
        }
        return sector;
    }

    private void read(ByteBuffer into, long at) throws IOException {
        while (into.hasRemaining()) {
            if (file.read(into, at + into.position()) < 0) {
                throw new EOFException("the file was truncated while being read");
            }
        }
    }
}
