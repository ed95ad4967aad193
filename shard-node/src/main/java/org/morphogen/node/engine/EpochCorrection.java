package org.morphogen.node.engine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.morphogen.epoch.DeltaPiece;
import org.morphogen.epoch.EntryRuns;
import org.morphogen.node.memory.DeltaEntries;

/**
 * Corrects the sums of one query that asks for another epoch than the one at which the segment's rows are: XORs each
 * delta entry between the two epochs into the sums of those keys that select the entry's row. Every entry costs the
 * same, selected or not. Can be used for one scan only. Not thread-safe.
 */
public final class EpochCorrection {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final DeltaEntries differences;
    private final int firstKey;
    private final int keys;
    private final EntryRuns run = new EntryRuns();

    /** Creates the correction for {@code keys} keys of a batch, from {@code firstKey} on. */
    EpochCorrection(DeltaEntries differences, int firstKey, int keys) {
        this.differences = differences;
        this.firstKey = firstKey;
        this.keys = keys;
    }

    /** Returns the delta entries to XOR into the sums. Each can be taken once. */
    public DeltaEntries differences() {
        return differences;
    }

    /** Returns the first of each row's keys whose sum is corrected; see {@link SegmentKeyBatch#keyOf}. */
    public int firstKey() {
        return firstKey;
    }

    /** Returns how many consecutive keys of the batch are corrected. */
    public int keys() {
        return keys;
    }

    /**
     * XORs the delta entries of rows before {@code endRow} into the sums, except for those that were XORed in before.
     *
     * @param firstRow row of the chunk that the selection bits begin with
     */
    void upTo(int endRow, int firstRow, SelectionBits selection, Accumulators sums) {
        differences.upTo(endRow, (piece, entry) -> add(piece, entry, piece.row(entry) - firstRow, selection, sums));
    }

    private void add(DeltaPiece piece, int entry, int row, SelectionBits selection, Accumulators sums) {
        byte[] bits = selection.bits();
        run.begin(piece, entry);
        while (run.next()) {
            for (int key = firstKey; key < firstKey + keys; key++) {
                long mask = -(long) (bits[selection.offset(key) + (row >> 3)] >> (row & 7) & 1);
                addRun(mask, sums.words(), sums.offset(key));
            }
        }
    }

    /**
     * XORs the run, under a mask, into the sum that begins at {@code sum}. The run may begin and end within a word of
     * the sum. The last word is read up to the run's end, so that nothing behind the entry is read. Whether a short run
     * touches one word or two is hard for the processor to predict, so both are always XORed, the first with zeros if
     * there is only one.
     */
    private void addRun(long mask, long[] sums, int sum) {
        byte[] bytes = run.bytes();
        int row = run.at() - run.offset();
        int end = run.offset() + run.length();
        int first = run.offset() / Long.BYTES;
        int last = (end - 1) / Long.BYTES;
        int lastRead = row + end - Long.BYTES;
        long fromOffset = -1L << (run.offset() * Byte.SIZE);
        long ifMoreWords = (long) (first - last) >> (Long.SIZE - 1);
        long begin = (long) WORDS.get(bytes, Math.min(row + first * Long.BYTES, lastRead));
        sums[sum + first] ^= begin & fromOffset & ifMoreWords & mask;
        for (int word = first + 1; word < last; word++) {
            sums[sum + word] ^= (long) WORDS.get(bytes, row + word * Long.BYTES) & mask;
        }
        long rest = (long) WORDS.get(bytes, lastRead) >>> (-end * Byte.SIZE);
        sums[sum + last] ^= rest & (fromOffset | ifMoreWords) & mask;
    }
}
