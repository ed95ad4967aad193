package org.morphogen.round;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;

/**
 * The table of a round: rows of which the XOR over a key's {@link Band} is the key's row. It follows from the records alone,
 * in whatever order they come, so both parties make the same one.
 *
 * <p>Each band is an equation for the rows. They are solved by Gaussian elimination; since a band is short, no step leaves the
 * cache. First the bands alone are brought into a form in which each has a first row of its own, its pivot. Then the rows are
 * computed a few words at a time, so that wide rows take no more memory. Rows that are no pivot are zero.
 *
 * <p>Takes 45 bytes of heap for each record, and {@value #SLICE_BYTES} bytes. Immutable.
 */
public final class RoundTable {
    /** Maximum number of attempts to build a table. If all fail, something is wrong. */
    private static final int MAX_ATTEMPTS = 16;

    private static final int SLICE_BYTES = 32 << 20;

    private final RoundRecords records;
    private final RoundShape shape;
    private final Bytes32 master;
    private final int attempt;
    private final int passedOver;
    private final Bands bands;

    private RoundTable(
            RoundRecords records, RoundShape shape, Bytes32 master, int attempt, int passedOver, Bands bands) {
        this.records = records;
        this.shape = shape;
        this.master = master;
        this.attempt = attempt;
        this.passedOver = passedOver;
        this.bands = bands;
    }

    /** Receives the rows of a table. */
    @FunctionalInterface
    public interface Target {
        /**
         * Receives some words of a row.
         *
         * @param row counted through both ways: 128 rows of way 0, 128 of way 1, and so on
         * @param firstWord the first of these words in the row, in units of 8 bytes
         * @param values the words, little endian, from {@code at} on
         */
        void put(int row, int firstWord, long[] values, int at, int words);
    }

    /**
     * Makes the table of a round.
     *
     * @param master what {@link #master} returns for the round
     * @param records the records of all publications that count
     * @throws org.morphogen.failure.MorphogenException INTERNAL if {@value #MAX_ATTEMPTS} attempts have failed
     */
    public static RoundTable make(Bytes32 master, RoundRecords records) {
        int[] distinct = DistinctRecords.of(records);
        RoundShape shape = RoundShape.of(distinct.length);
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Optional<Bands> solved = Bands.solve(Band.Finder.of(shape, master, attempt), records, distinct);
            if (solved.isPresent()) {
                return new RoundTable(records, shape, master, attempt, records.count() - distinct.length, solved.get());
            }
        }
        throw FailureReason.INTERNAL.because("The round's table could not be built in " + MAX_ATTEMPTS + " attempts.");
    }

    /**
     * Returns what the seeds of a round's table are derived from.
     *
     * @param publications the SHA-256 of each publication that counts, in the order of the plan
     */
    public static Bytes32 master(RoundId round, List<Bytes32> publications) {
        MessageDigest digest = Sha256.digest();
        digest.update(round.bytes());
        publications.forEach(publication -> digest.update(publication.bytes()));
        return Bytes32.of(digest.digest());
    }

    /** Returns the number of rows. */
    public RoundShape shape() {
        return shape;
    }

    /** Returns what the seeds are derived from. */
    public Bytes32 master() {
        return master;
    }

    /** Returns how many sets of seeds had no table. */
    public int attempt() {
        return attempt;
    }

    /** Returns how many records do not count, since an earlier one has the same key. */
    public int passedOver() {
        return passedOver;
    }

    /** Returns where the keys are. */
    public Band.Finder finder() {
        return Band.Finder.of(shape, master, attempt);
    }

    /** Computes all rows. */
    public void write(int rowBytes, Target target) {
        int words = rowBytes / Long.BYTES;
        int together = Math.clamp(SLICE_BYTES / (Long.BYTES * shape.rows()), 1, words);
        long[] slice = new long[together * shape.rows()];
        for (int first = 0; first < words; first += together) {
            int width = Math.min(together, words - first);
            bands.rows(records, first, width, slice);
            for (int row = 0; row < shape.rows(); row++) {
                target.put(row, first, slice, row * width, width);
            }
        }
    }

    /** Returns all rows, those of way 0 first. Only for tables that fit into memory twice. */
    public byte[] bytes(int rowBytes) {
        ByteBuffer bytes = ByteBuffer.allocate(shape.rows() * rowBytes).order(ByteOrder.LITTLE_ENDIAN);
        write(rowBytes, (row, firstWord, values, at, words) -> {
            int place = place(shape, row) * rowBytes + firstWord * Long.BYTES;
            for (int i = 0; i < words; i++) {
                bytes.putLong(place + i * Long.BYTES, values[at + i]);
            }
        });
        return bytes.array();
    }

    /** Returns the place of a row if all rows of way 0 come first, and then those of way 1. */
    public static int place(RoundShape shape, int row) {
        int leaf = row / DpfDomain.ROWS_PER_LEAF;
        return RoundShape.way(leaf) * shape.rowsPerWay()
                + RoundShape.leafOfWay(leaf) * DpfDomain.ROWS_PER_LEAF
                + row % DpfDomain.ROWS_PER_LEAF;
    }
}
