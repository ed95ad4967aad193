package org.morphogen.round;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import org.morphogen.dpf.DpfDomain;

/**
 * The bands of all records of a table, and what elimination has made of them: for each row that is some record's pivot, a
 * band that begins there. Immutable once solved.
 */
final class Bands {
    /** The records by the leaf in which their bands start, so that neighbours are worked on one after the other. */
    private final int[] records;

    private final int[] starts;
    private final long[] lows;
    private final long[] highs;
    /** The row that is each record's own. */
    private final int[] pivots;
    /** For each row, the band of the record whose pivot it is, beginning there; 0 if it is nobody's. */
    private final long[] pivotLows;

    private final long[] pivotHighs;

    private Bands(Band.Finder finder, RoundRecords all, int[] distinct) {
        int count = distinct.length;
        int rows = finder.shape().rows();
        starts = new int[count];
        lows = new long[count];
        highs = new long[count];
        pivots = new int[count];
        pivotLows = new long[rows];
        pivotHighs = new long[rows];
        records = new int[count];
        find(finder, all, distinct);
    }

    /** Returns the solved bands, or empty if they contradict each other. */
    static Optional<Bands> solve(Band.Finder finder, RoundRecords records, int[] distinct) {
        Bands bands = new Bands(finder, records, distinct);
        return bands.eliminate() ? Optional.of(bands) : Optional.empty();
    }

    private void find(Band.Finder finder, RoundRecords all, int[] distinct) {
        Band[] found = new Band[distinct.length];
        int[] ends = new int[finder.shape().rows() / DpfDomain.ROWS_PER_LEAF + 1];
        ByteBuffer handle = ByteBuffer.allocate(RoundRecords.HANDLE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (int i = 0; i < distinct.length; i++) {
            handle.putLong(0, all.word(distinct[i], 0)).putLong(Long.BYTES, all.word(distinct[i], 1));
            found[i] = finder.find(handle.array());
            ends[found[i].start() / DpfDomain.ROWS_PER_LEAF + 1]++;
        }
        for (int leaf = 1; leaf < ends.length; leaf++) {
            ends[leaf] += ends[leaf - 1];
        }
        for (int i = 0; i < distinct.length; i++) {
            int place = ends[found[i].start() / DpfDomain.ROWS_PER_LEAF]++;
            records[place] = distinct[i];
            starts[place] = found[i].start();
            lows[place] = found[i].low();
            highs[place] = found[i].high();
        }
    }

    /** Finds a pivot for each record; returns false if one has none. */
    private boolean eliminate() {
        for (int i = 0; i < records.length; i++) {
            int row = starts[i];
            long low = lows[i];
            long high = highs[i];
            while (pivotLows[row] != 0) {
                low ^= pivotLows[row];
                high ^= pivotHighs[row];
                if ((low | high) == 0) {
                    return false;
                }
                int zeros = zeros(low, high);
                row += zeros;
                low = lowAfter(low, high, zeros);
                high = highAfter(high, zeros);
            }
            pivots[i] = row;
            pivotLows[row] = low;
            pivotHighs[row] = high;
        }
        return true;
    }

    /**
     * Computes some words of all rows.
     *
     * @param into receives {@code words} words for each row
     */
    void rows(RoundRecords from, int firstWord, int words, long[] into) {
        Arrays.fill(into, 0, pivotLows.length * words, 0);
        for (int i = 0; i < records.length; i++) {
            addRecord(from, i, firstWord, words, into);
        }
        for (int row = pivotLows.length - 1; row >= 0; row--) {
            addSelected(pivotLows[row] & ~1L, row, row, words, into);
            addSelected(pivotHighs[row], row + Long.SIZE, row, words, into);
        }
    }

    /** Replays the row operations of Gaussian elimination on the record's value, and stores it at the pivot row. */
    private void addRecord(RoundRecords from, int i, int firstWord, int words, long[] into) {
        int row = starts[i];
        long low = lows[i];
        long high = highs[i];
        int pivot = pivots[i];
        int to = pivot * words;
        for (int word = 0; word < words; word++) {
            into[to + word] = from.word(records[i], RoundRecords.HANDLE_BYTES / Long.BYTES + firstWord + word);
        }
        while (row != pivot) {
            int other = row * words;
            for (int word = 0; word < words; word++) {
                into[to + word] ^= into[other + word];
            }
            low ^= pivotLows[row];
            high ^= pivotHighs[row];
            int zeros = zeros(low, high);
            row += zeros;
            low = lowAfter(low, high, zeros);
            high = highAfter(high, zeros);
        }
    }

    private static void addSelected(long bits, int firstRow, int toRow, int words, long[] into) {
        int to = toRow * words;
        for (long left = bits; left != 0; left &= left - 1) {
            int from = (firstRow + Long.numberOfTrailingZeros(left)) * words;
            for (int word = 0; word < words; word++) {
                into[to + word] ^= into[from + word];
            }
        }
    }

    /** Returns the number of zeros before the first one of a band that is not empty. */
    private static int zeros(long low, long high) {
        return low != 0 ? Long.numberOfTrailingZeros(low) : Long.SIZE + Long.numberOfTrailingZeros(high);
    }

    /** Returns the first 64 bits of a band once its first bits are cut off. */
    private static long lowAfter(long low, long high, int by) {
        if (by == 0) {
            return low;
        }
        return by < Long.SIZE ? low >>> by | high << (Long.SIZE - by) : high >>> (by - Long.SIZE);
    }

    private static long highAfter(long high, int by) {
        return by < Long.SIZE ? high >>> by : 0;
    }
}
