package org.morphogen.placing;

import org.morphogen.addressing.TableAddressing;

/**
 * Numbers the rows of a table through all its ways, and finds the rows in which an item may lie. The position of a row
 * is {@code way * rows per way + row within the way}. Immutable and thread-safe.
 */
public final class RowPositions {
    private final TableAddressing addressing;
    private final long rowsPerWay;

    /** Creates the numbering of a table's rows. */
    public RowPositions(TableAddressing addressing) {
        this.addressing = addressing;
        this.rowsPerWay = addressing.rowsPerWay();
    }

    /** Returns the number of ways, and so of the rows in which an item may lie. */
    public int ways() {
        return addressing.ways();
    }

    public long position(int way, long row) {
        return way * rowsPerWay + row;
    }

    public int way(long position) {
        return (int) (position / rowsPerWay);
    }

    /** Returns the number, within its way, of the row at a position. */
    public long row(long position) {
        return position % rowsPerWay;
    }

    /**
     * Returns the positions of the rows in which an item may lie: one in each way, ways ascending.
     *
     * @param firstRow the item's row in way 0
     */
    public long[] candidates(long firstRow, long tag) {
        long[] positions = new long[addressing.ways()];
        positions[0] = firstRow;
        for (int way = 1; way < positions.length; way++) {
            positions[way] = position(way, addressing.otherRow(0, firstRow, tag, way));
        }
        return positions;
    }

    /** Returns the row in way 0 of an item that lies at a position. */
    public long firstRow(long position, long tag) {
        return addressing.otherRow(way(position), row(position), tag, 0);
    }
}
