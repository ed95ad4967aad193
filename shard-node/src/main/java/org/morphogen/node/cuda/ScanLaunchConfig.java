package org.morphogen.node.cuda;

/**
 * How the scan of a segment is divided among the blocks of threads on one GPU. Depends on public sizes alone;
 * {@code scan.cu} explains the numbers.
 *
 * @param kernel name of the GPU function that scans, chosen by the number of keys
 * @param blockWords 32-bit words of a row that a block scans
 * @param tileHeight log2 of the number of DPF leaves of a tile, the part of the segment that a block scans at once
 * @param stretchTiles tiles whose DPF nodes a block computes at once
 * @param stripeBlocks blocks beside each other that share a stripe
 * @param gridX blocks beside each other, each with tiles of its own
 * @param gridY blocks for the words of a row
 * @param sharedBytes shared memory of a block
 */
public record ScanLaunchConfig(
        String kernel,
        int blockWords,
        int tileHeight,
        int stretchTiles,
        int stripeBlocks,
        int gridX,
        int gridY,
        int sharedBytes) {
    /** Maximum number of keys with which a GPU scans a segment at once. */
    static final int MAX_KEYS = 64;

    /** Number of threads of a block in every GPU kernel; see {@code platform.cuh}. */
    public static final int THREADS = 256;

    /** Size of the AES lookup tables, which every block of GPU threads that expands keys needs in shared memory. */
    public static final int TABLE_BYTES = 64 << 10;

    private static final int NODE_BYTES = 16;
    /** Shared memory that CUDA itself takes for each block of threads. */
    private static final int SYSTEM_BYTES = 1 << 10;
    /** Least shared memory that a block of GPU threads needs beside the AES tables. */
    private static final int LEAST_ROOM_BYTES = 8 << 10;

    private static final int MAX_BLOCK_WORDS = 64;
    private static final int WARPS = 8;
    private static final int MAX_STRETCH_TILES = 8;
    /**
     * Least number of tiles (parts of a segment) for each block of GPU threads that runs at once, so that all blocks
     * end at about the same time.
     */
    private static final int TILES_PER_BLOCK = 8;

    private static final int LEAST_TILE_HEIGHT = 4;
    private static final int EVEN_BLOCKS = 8;
    private static final int WAVES = 4;

    /**
     * Returns how to divide the scan of a segment on this GPU.
     *
     * @param keys number of keys to scan with, 1 to {@value #MAX_KEYS}
     * @param rowWords 32-bit words of a row, a multiple of 4
     * @param height levels of the DPF tree from a stripe's node to the leaves; without lanes, the segment is one stripe
     * @param leaves leaves of the segment that have rows
     */
    public static ScanLaunchConfig of(GpuProperties gpu, int keys, int rowWords, int height, int leaves) {
        Variant variant = Variant.of(keys);
        int blocks = blocks(gpu, variant.blocks, keys, rowWords);
        int room = room(gpu, blocks);
        int blockWords = blockWords(keys, rowWords, room / 8 * 3);
        int stretchTiles = Math.clamp(room / 8 / (keys * NODE_BYTES), 1, MAX_STRETCH_TILES);
        int fixedBytes = keys * ((blockWords + 1) * Integer.BYTES + stretchTiles * NODE_BYTES);
        int gridY = (rowWords + blockWords - 1) / blockWords;
        int atOnce = gpu.multiprocessors() * blocks;
        int tileHeight = tileHeight(keys, height, room - fixedBytes);
        while (tileHeight > LEAST_TILE_HEIGHT
                && (long) tiles(leaves, tileHeight) * gridY < (long) TILES_PER_BLOCK * atOnce) {
            tileHeight--;
        }
        int stripes = tiles(leaves, height);
        int stripeBlocks =
                Math.min(Math.ceilDiv(gridX(atOnce, gridY), stripes), tiles(Math.min(leaves, 1 << height), tileHeight));
        int slots = tileHeight == 0 ? 2 : 1 << tileHeight;
        return new ScanLaunchConfig(
                variant.kernel,
                blockWords,
                tileHeight,
                stretchTiles,
                stripeBlocks,
                stripes * stripeBlocks,
                gridY,
                TABLE_BYTES + slots * keys * NODE_BYTES + fixedBytes);
    }

    /**
     * The GPU functions that scan, each with the maximum number of keys that it takes and the number of blocks that its
     * registers allow on a multiprocessor.
     */
    private enum Variant {
        UP_TO_8("scan_8", 8, 3),
        UP_TO_16("scan_16", 16, 3),
        UP_TO_32("scan_32", 32, 2),
        UP_TO_64("scan_64", 64, 2);

        private final String kernel;
        private final int keys;
        private final int blocks;

        Variant(String kernel, int keys, int blocks) {
            this.kernel = kernel;
            this.keys = keys;
            this.blocks = blocks;
        }

        static Variant of(int keys) {
            for (Variant variant : values()) {
                if (keys >= 1 && keys <= variant.keys) {
                    return variant;
                }
            }
            throw new IllegalArgumentException("keys: " + keys + " is not in 1 to " + MAX_KEYS);
        }
    }

    /**
     * Returns how many blocks of threads a multiprocessor should run at once: fewer than possible if they would lack
     * shared memory otherwise.
     */
    private static int blocks(GpuProperties gpu, int most, int keys, int rowWords) {
        int sums = Math.min(rowWords, MAX_BLOCK_WORDS) * Integer.BYTES;
        int least = Math.max(LEAST_ROOM_BYTES, keys * (sums + ((1 << LEAST_TILE_HEIGHT) + 2) * NODE_BYTES));
        int blocks = most;
        while (blocks > 1 && room(gpu, blocks) < least) {
            blocks--;
        }
        return blocks;
    }

    /**
     * Returns the shared memory that each block of threads has beside the AES tables when a multiprocessor runs
     * {@code blocks} blocks.
     */
    private static int room(GpuProperties gpu, int blocks) {
        int share = gpu.sharedBytesPerMultiprocessor() / blocks - SYSTEM_BYTES;
        return Math.min(gpu.sharedBytesPerBlock(), share) - TABLE_BYTES;
    }

    /**
     * Returns how many 32-bit words of a row one block of threads scans: as many as its shared memory has room for, but
     * such that all its threads have equal work and the row's last block is not much smaller.
     */
    private static int blockWords(int keys, int rowWords, int roomBytes) {
        int most = Math.clamp(roomBytes / (keys * Integer.BYTES), 4, MAX_BLOCK_WORDS);
        if (rowWords <= most) {
            return rowWords;
        }
        int whole = Math.max(4, most & -WARPS);
        int parts = (rowWords + whole - 1) / whole;
        int even = (rowWords + parts - 1) / parts;
        return Math.min(whole, (even + WARPS - 1) & -WARPS);
    }

    /**
     * Returns the number of blocks of threads to start side by side: as many as the GPU runs at once, or a few times as
     * many where that would leave multiprocessors idle.
     */
    private static int gridX(int atOnce, int gridY) {
        return atOnce / gridY >= EVEN_BLOCKS ? atOnce / gridY : (WAVES * atOnce + gridY - 1) / gridY;
    }

    private static int tileHeight(int keys, int height, int roomBytes) {
        int leaves = Math.max(2, Integer.highestOneBit(roomBytes / (keys * NODE_BYTES)));
        return Math.min(height, Integer.numberOfTrailingZeros(leaves));
    }

    private static int tiles(int leaves, int tileHeight) {
        return (leaves + (1 << tileHeight) - 1) >>> tileHeight;
    }
}
