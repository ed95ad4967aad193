package org.morphogen.coordinator.building;

import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowSchema;
import org.morphogen.row.Seal;

/** Checks the seal and the form of each row of a chunk, and counts the keys in them. Not thread-safe. */
public final class InspectedRows {
    private final RowSchema schema;
    private final int way;
    private final long firstRow;
    private final String name;
    private final Seal seal;
    private final byte[] row;
    private long rows;
    private long keys;

    /**
     * Prepares for the rows of one chunk.
     *
     * @param firstRow number of the chunk's first row in its way
     * @param name names the chunk in messages
     */
    public InspectedRows(RowSchema schema, int way, long firstRow, String name) {
        this.schema = schema;
        this.way = way;
        this.firstRow = firstRow;
        this.name = name;
        this.seal = schema.seal();
        this.row = new byte[schema.rowBytes()];
    }

    /**
     * Checks the next rows; fails with SNAPSHOT_INVALID if one is wrong.
     *
     * @param bytes how many bytes of the array are rows; the rest of a row that is cut off is not looked at
     */
    public void add(byte[] next, int bytes) {
        for (int offset = 0; offset + row.length <= bytes; offset += row.length) {
            if (!seal.matches(way, firstRow + rows, next, offset, row.length)) {
                throw invalid("the seal is wrong");
            }
            System.arraycopy(next, offset, row, 0, row.length);
            keys += keysOfRow();
            rows++;
        }
    }

    /** Returns the number of keys in all rows so far. */
    public long keys() {
        return keys;
    }

    private int keysOfRow() {
        if (schema.isEmpty(row, 0)) {
            return 0;
        }
        try {
            if (schema instanceof BinsN bins) {
                return bins.decode(row).items().size();
            }
            schema.decode(row);
            return 1;
        } catch (MorphogenException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private MorphogenException invalid(String problem) {
        return FailureReason.SNAPSHOT_INVALID.because(name + " row " + rows + ": " + problem + ".");
    }
}
