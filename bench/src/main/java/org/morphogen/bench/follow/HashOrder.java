package org.morphogen.bench.follow;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Numbers from 0 in the order of the hashes of what they stand for. Needs 8 bytes for each. */
final class HashOrder {
    private final IntFunction<byte[]> hashes;
    /** The first bits of each hash, then the number: sorted as signed longs, so the first bit is inverted. */
    private final long[] sorted;

    private final long numberBits;

    /** Sorts the first {@code count} numbers by their hashes. */
    HashOrder(int count, IntFunction<byte[]> hashes) {
        this.hashes = hashes;
        this.numberBits = (Long.highestOneBit(Math.max(1, count)) << 1) - 1;
        this.sorted = IntStream.range(0, count)
                .parallel()
                .mapToLong(number -> ((start(number) ^ Long.MIN_VALUE) & ~numberBits) | number)
                .toArray();
        Arrays.parallelSort(sorted);
        for (int i = 1; i < count; i++) {
            for (int j = i; j > 0 && isSwapped(j); j--) {
                long one = sorted[j];
                sorted[j] = sorted[j - 1];
                sorted[j - 1] = one;
            }
        }
    }

    /** Returns the number whose hash has {@code place} smaller ones. */
    int at(int place) {
        return (int) (sorted[place] & numberBits);
    }

    /** Returns the hash of what a number stands for. */
    byte[] hash(int number) {
        return hashes.apply(number);
    }

    private long start(int number) {
        return ByteBuffer.wrap(hash(number)).getLong();
    }

    /** Returns whether two neighbours whose kept bits are equal are in the wrong order. */
    private boolean isSwapped(int place) {
        return (sorted[place] & ~numberBits) == (sorted[place - 1] & ~numberBits)
                && Arrays.compareUnsigned(hash(at(place - 1)), hash(at(place))) > 0;
    }
}
