package org.morphogen.gateway.blocks;

import java.util.List;
import java.util.stream.LongStream;

/**
 * Consecutive blocks, both ends included. Older blocks are fetched only in aligned ranges of {@value #ALIGNED}, so that the
 * upstream cannot tell which of them is wanted.
 */
public record BlockRange(long first, long last) {
    public static final int ALIGNED = 64;

    /** Returns the aligned range with this block, as far as the chain has it. */
    public static BlockRange around(long number, long newest) {
        long first = number - number % ALIGNED;
        return new BlockRange(first, Math.min(first + ALIGNED - 1, newest));
    }

    /** Cuts the range where aligned ranges end. */
    public List<BlockRange> pieces() {
        return LongStream.iterate(first, from -> from <= last, from -> around(from, last).last + 1)
                .mapToObj(from -> new BlockRange(from, around(from, last).last))
                .toList();
    }

    public long size() {
        return last - first + 1;
    }

    boolean contains(long number) {
        return first <= number && number <= last;
    }
}
