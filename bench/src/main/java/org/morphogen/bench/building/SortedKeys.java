package org.morphogen.bench.building;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.SplittableRandom;
import org.morphogen.hash.Bytes32;

/**
 * Random keys in ascending order, made one after another: the same as sorting uniform ones, but without keeping them. Not
 * thread-safe.
 */
final class SortedKeys {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final double SPACE = 0x1p63;

    private final SplittableRandom random;
    private final byte[] key = new byte[Bytes32.LENGTH];
    private long left;
    /** The first 63 bits of the last key. */
    private long last;

    SortedKeys(long count, long seed) {
        this.left = count;
        this.random = new SplittableRandom(seed);
    }

    /** Returns the next key, in an array that the next call changes. */
    byte[] next() {
        // The minimum of the remaining keys, which are uniform in the rest of the space.
        double step = -Math.expm1(Math.log(random.nextDouble()) / left--);
        last = Math.min(Long.MAX_VALUE - left, last + 1 + (long) (step * (SPACE - last)));
        random.nextBytes(key);
        LONG.set(key, 0, last << 1 | (key[0] & 1));
        return key;
    }
}
