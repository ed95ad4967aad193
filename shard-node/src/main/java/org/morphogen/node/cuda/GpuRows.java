package org.morphogen.node.cuda;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.morphogen.epoch.DeltaPiece;
import org.morphogen.node.memory.ChunkRows;
import org.morphogen.node.memory.DeltaEntries;
import org.morphogen.node.memory.RowDifferences;
import org.morphogen.node.memory.RowGatherer;

/** A chunk's rows in the memory of a GPU. Their layout there is described in {@code layout.cuh}. */
final class GpuRows implements ChunkRows {
    private static final ValueLayout.OfInt WORD = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    /** The GPU's memory layout keeps this many rows together, so a chunk takes memory for a multiple of them. */
    private static final int PAIR_ROWS = 256;
    /** Number of rows that the GPU converts together from or to plain rows. */
    private static final int GROUP_ROWS = 32;

    private static final int MAX_BLOCKS = 1 << 12;

    private final Gpu gpu;
    private final int rowBytes;
    private final int rows;
    private final long address;
    private @Nullable Loading loading;
    private volatile boolean corrupted;

    private GpuRows(Gpu gpu, int rowBytes, int rows) {
        this.gpu = gpu;
        this.rowBytes = rowBytes;
        this.rows = rows;
        this.address = gpu.driver().allocate(bytes(rowBytes, rows));
    }

    /**
     * Allocates GPU memory for a chunk, with rows of zeros. Fails with OutOfMemoryError, and then allocates nothing, if
     * the GPU has too little memory.
     */
    static GpuRows allocate(Gpu gpu, int rowBytes, int rows) {
        try {
            GpuRows allocated = new GpuRows(gpu, rowBytes, rows);
            allocated.clear();
            return allocated;
        } catch (CudaFailure e) {
            if (e.isOutOfMemory()) {
                throw new OutOfMemoryError(
                        "GPU " + gpu.facts().index() + " cannot allocate " + bytes(rowBytes, rows) + " bytes");
            }
            throw e;
        }
    }

    private void clear() {
        try {
            gpu.access(staging -> {
                gpu.driver().zero(address, bytes(rowBytes, rows), staging.stream());
                staging.await();
            });
        } catch (RuntimeException | Error e) {
            free();
            throw e;
        }
    }

    /** Returns how many bytes of GPU memory a chunk takes. */
    static long bytes(int rowBytes, int rows) {
        return (((long) rows + PAIR_ROWS - 1) & -PAIR_ROWS) * rowBytes;
    }

    Gpu gpu() {
        return gpu;
    }

    /** Returns the GPU address of a row, which must be the first of a pair of DPF leaves (256 rows). */
    long address(int row) {
        if (row % PAIR_ROWS != 0) {
            throw new IllegalArgumentException("row: " + row + " is not the first of a pair of leaves");
        }
        return address + (long) row * rowBytes;
    }

    @Override
    public int rowBytes() {
        return rowBytes;
    }

    @Override
    public int rows() {
        return rows;
    }

    /** Loads a chunk into the GPU's memory: collects rows, so that they are copied in few large pieces. */
    private final class Loading {
        private final RowTransferBuffer staging = gpu.loading().borrow();
        private final int room = RowTransferBuffer.HALF_BYTES / rowBytes & -GROUP_ROWS;
        private MemorySegment half = MemorySegment.NULL;
        private int first;
        private int count;

        void add(MemorySegment plain, int firstRow) {
            int row = 0;
            int all = (int) (plain.byteSize() / rowBytes);
            while (row < all) {
                if (count == room || first + count != firstRow + row) {
                    send();
                }
                if (count == 0) {
                    half = staging.next();
                    first = firstRow + row;
                }
                int some = Math.min(all - row, room - count);
                MemorySegment.copy(plain, (long) row * rowBytes, half, (long) count * rowBytes, (long) some * rowBytes);
                count += some;
                row += some;
            }
        }

        void send() {
            if (count % GROUP_ROWS != 0) {
                throw new IllegalArgumentException(
                        "rows: " + count + " consecutive rows, not a multiple of " + GROUP_ROWS);
            }
            if (count > 0) {
                staging.send((long) count * rowBytes);
                launchOverWords("slice_rows", staging, first, count);
                staging.markUsed();
                count = 0;
            }
        }
    }

    @Override
    public void write(MemorySegment plain, int firstRow) {
        Loading current = loading == null ? new Loading() : loading;
        loading = current;
        current.add(plain, firstRow);
    }

    @Override
    public void written() {
        Loading current = loading;
        if (current != null) {
            current.send();
            current.staging.await();
            loading = null;
            gpu.loading().giveBack(current.staging);
        }
    }

    @Override
    public void read(int firstRow, int count, byte[] into, int intoOffset) {
        requireIntact();
        int room = RowTransferBuffer.HALF_BYTES / rowBytes;
        gpu.access(staging -> {
            for (int row = 0; row < count; row += room) {
                int some = Math.min(count - row, room);
                MemorySegment half = staging.next();
                launchOverWords("plain_rows", staging, firstRow + row, some);
                gpu.driver().copyToHost(half.asSlice(0, (long) some * rowBytes), staging.device(), staging.stream());
                staging.await();
                MemorySegment.copy(half, ValueLayout.JAVA_BYTE, 0, into, intoOffset + row * rowBytes, some * rowBytes);
            }
        });
    }

    /**
     * Starts to convert rows on the GPU, between plain rows in the buffer {@code staging} and the chunk's own layout.
     *
     * @param kernel names the direction
     */
    private void launchOverWords(String kernel, RowTransferBuffer staging, int firstRow, int count) {
        int rowWords = rowBytes / Integer.BYTES;
        long tasks = (long) (count / GROUP_ROWS + 2) * rowWords;
        MemorySegment arguments = staging.arguments()
                .put(address)
                .put(staging.device())
                .put((long) firstRow)
                .put(count)
                .put(rowWords)
                .bytes();
        gpu.driver()
                .launch(
                        kernel,
                        blocks(tasks * GROUP_ROWS),
                        1,
                        ScanLaunchConfig.THREADS,
                        0,
                        staging.stream(),
                        arguments);
    }

    static int blocks(long threads) {
        return Math.clamp((threads + ScanLaunchConfig.THREADS - 1) / ScanLaunchConfig.THREADS, 1, MAX_BLOCKS);
    }

    @Override
    public Optional<RowGatherer> gatherer() {
        return Optional.of(new GpuRowGatherer(gpu));
    }

    @Override
    public void xor(RowDifferences diffs) {
        gpu.access(staging -> {
            Merge merge = new Merge(staging);
            try {
                diffs.forEach(merge);
                merge.send();
                staging.await();
            } catch (RuntimeException | Error e) {
                if (merge.begun) {
                    // Marks the rows as unusable: it is unknown which differences were merged into them, so the merge
                    // can be neither repeated nor undone.
                    corrupted = true;
                    gpu.corrupted(this, e);
                }
                throw e;
            }
        });
    }

    /** Fails if the rows are unusable because merging deltas into them failed halfway. */
    void requireIntact() {
        if (corrupted) {
            throw new IllegalStateException("rows: an earlier merge into them was not finished");
        }
    }

    /**
     * Collects differences and merges them into the rows on the GPU. The buffer holds their row numbers and, from a
     * fixed offset on, the differences themselves.
     */
    private final class Merge implements DeltaEntries.Each {
        private final RowTransferBuffer staging;
        private final WholeDifference difference = new WholeDifference();
        private final int room = (RowTransferBuffer.HALF_BYTES - Integer.BYTES) / (rowBytes + Integer.BYTES);
        private final long diffsAt = ((long) room * Integer.BYTES + 15) & -16;
        private MemorySegment half = MemorySegment.NULL;
        private int count;
        private boolean begun;

        Merge(RowTransferBuffer staging) {
            this.staging = staging;
        }

        @Override
        public void entry(DeltaPiece piece, int entry) {
            if (diffsAt + (long) (count + 1) * rowBytes > RowTransferBuffer.HALF_BYTES) {
                send();
            }
            if (count == 0) {
                half = staging.next();
            }
            half.set(WORD, (long) count * Integer.BYTES, piece.row(entry));
            difference.write(piece, entry, half, diffsAt + (long) count * rowBytes);
            count++;
        }

        void send() {
            if (count == 0) {
                return;
            }
            staging.send(diffsAt + (long) count * rowBytes);
            int rowWords = rowBytes / Integer.BYTES;
            MemorySegment arguments = staging.arguments()
                    .put(address)
                    .put(staging.device())
                    .put(staging.device() + diffsAt)
                    .put(count)
                    .put(rowWords)
                    .bytes();
            int blocks = blocks((long) count * rowWords * (Integer.SIZE / 2));
            gpu.driver().launch("merge_rows", blocks, 1, ScanLaunchConfig.THREADS, 0, staging.stream(), arguments);
            begun = true;
            staging.markUsed();
            count = 0;
        }
    }

    @Override
    public boolean isLost() {
        return corrupted || gpu.driver().fatalFailure().isPresent();
    }

    @Override
    public void free() {
        Loading unfinished = loading;
        if (unfinished != null) {
            loading = null;
            gpu.loading().discard(unfinished.staging);
        }
        gpu.forget(this);
        gpu.free(address);
    }
}
