package org.morphogen.addressing;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A cuckoo batch code that needs no copy of any row. A way's rows are cut into stripes, and a query's keys lie in lanes of
 * equal length. Each stripe is scanned with one key of each lane, so it costs as many keys as there are lanes. Which ones is
 * public; the client matches its rows to keys.
 *
 * @param seed the way's
 */
public record Lanes(int lanes, int keysPerLane, HashSeed seed, int rowBytes) implements BatchCode {
    public static final int MAX_LANES = 64;
    public static final int MAX_KEYS = 1024;
    public static final int STRIPE_BYTES = 8 << 20;

    private static final int MIN_STRIPE_ROWS = 1024;

    public Lanes {
        if (lanes < 1 || lanes > MAX_LANES || keysPerLane < 1 || keysPerLane > MAX_KEYS / lanes) {
            throw new IllegalArgumentException(
                    "lanes: must be 1 to " + MAX_LANES + ", with at most " + MAX_KEYS + " keys");
        }
    }

    /** Returns the number of rows in a stripe. */
    public static int stripeRows(int rowBytes) {
        return Math.max(MIN_STRIPE_ROWS, Integer.highestOneBit(STRIPE_BYTES / rowBytes));
    }

    @Override
    public int keysPerRow() {
        return lanes;
    }

    @Override
    public int keys() {
        return lanes * keysPerLane;
    }

    /** Returns the keys that scan a row, one of each lane. */
    public int[] keysOf(long row) {
        ByteBuffer place = ByteBuffer.allocate(Long.BYTES + Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        place.putLong(0, row >>> Integer.numberOfTrailingZeros(stripeRows(rowBytes)));
        int[] keys = new int[lanes];
        for (int lane = 0; lane < lanes; lane++) {
            long hash = SipHash.hash(seed, place.putInt(Long.BYTES, lane).array());
            keys[lane] = lane * keysPerLane + (int) Math.unsignedMultiplyHigh(hash, keysPerLane);
        }
        return keys;
    }
}
