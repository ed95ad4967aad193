package org.morphogen.coordinator.following.delta;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.addressing.TableSeeds;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.row.BytesN;
import org.morphogen.row.RowSchema;
import org.morphogen.row.RowTag;
import org.morphogen.row.Seal;

/** A table in memory with rows of 32 bytes: tag, value, zeros and seal. Counts the calls that read it. */
final class TestTable implements RowReader {
    static final String NAME = "accounts";
    static final RowSchema SCHEMA = new BytesN(32);
    static final int ROW_BYTES = SCHEMA.rowBytes();
    static final int WAYS = 3;

    private final TableAddressing addressing;
    private final byte[][] ways;
    private final Seal seal = SCHEMA.seal();
    private List<OverflowEntry> overflow = List.of();
    private long epoch;
    private int calls;

    private TestTable(TableAddressing addressing, byte[][] ways) {
        this.addressing = addressing;
        this.ways = ways;
    }

    TestTable(int rowsPerWay) {
        this(
                new TableAddressing(TableSeeds.derive(new byte[] {3}, NAME, WAYS, 0), rowsPerWay),
                new byte[WAYS][rowsPerWay * ROW_BYTES]);
        for (int way = 0; way < WAYS; way++) {
            for (int row = 0; row < rowsPerWay; row++) {
                put(new RowPlace(way, row), new byte[ROW_BYTES]);
            }
        }
    }

    TestTable copy() {
        return new TestTable(addressing, matrix());
    }

    TableAddressing addressing() {
        return addressing;
    }

    /** Plans the next block. */
    DeltaPlan plan(List<RowEdit> edits) {
        return plan(edits, this, PlanningBounds.defaults(ROW_BYTES));
    }

    DeltaPlan plan(List<RowEdit> edits, RowReader reader, PlanningBounds bounds) {
        return new DeltaPlanner(NAME, addressing, SCHEMA, bounds).plan(nextEpoch(), edits, overflow, reader);
    }

    long nextEpoch() {
        return epoch + 1;
    }

    /** Returns the keys without a row. */
    List<OverflowEntry> overflow() {
        return overflow;
    }

    /** Returns the key's row without its seal. */
    byte[] rowOf(byte[] key, long value) {
        return ByteBuffer.allocate(ROW_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(addressing.tag(key))
                .putLong(value)
                .array();
    }

    /** Returns an edit that gives the key this value, whether the key is new or not. */
    RowEdit set(byte[] key, long value) {
        return new RowEdit(key, current -> Optional.of(rowOf(key, value)));
    }

    static RowEdit delete(byte[] key) {
        return new RowEdit(key, current -> Optional.empty());
    }

    /** Writes the key to its candidate row in this way, and overwrites what was there. */
    void put(int way, byte[] key, long value) {
        put(new RowPlace(way, addressing.row(way, key)), rowOf(key, value));
    }

    /** Writes a row and seals it. */
    void put(RowPlace place, byte[] row) {
        System.arraycopy(row, 0, ways[place.way()], at(place), ROW_BYTES);
        seal.write(place.way(), place.row(), ways[place.way()], at(place), ROW_BYTES);
    }

    /** Returns the change that puts this row at a place. */
    RowChange change(RowPlace place, byte[] row) {
        byte[] diff = row.clone();
        seal.write(place.way(), place.row(), diff, 0, ROW_BYTES);
        for (int i = 0; i < ROW_BYTES; i++) {
            diff[i] ^= ways[place.way()][at(place) + i];
        }
        return new RowChange(place, diff);
    }

    /** Makes the planned block the newest one. */
    void apply(DeltaPlan plan) {
        apply(plan.changes());
        overflow = plan.overflow();
        epoch++;
    }

    void apply(List<RowChange> changes) {
        for (RowChange change : changes) {
            byte[] diff = change.diff();
            for (int i = 0; i < ROW_BYTES; i++) {
                ways[change.place().way()][at(change.place()) + i] ^= diff[i];
            }
        }
    }

    /** Returns whether all rows have the seals of their places. */
    boolean isSealed() {
        boolean sealed = true;
        for (int way = 0; way < WAYS; way++) {
            for (int row = 0; row < addressing.rowsPerWay(); row++) {
                sealed &= seal.matches(way, row, ways[way], row * ROW_BYTES, ROW_BYTES);
            }
        }
        return sealed;
    }

    /** Returns a row with zeros in place of its seal. */
    byte[] row(RowPlace place) {
        byte[] row = sealed(place);
        Arrays.fill(row, ROW_BYTES - SCHEMA.sealBytes(), ROW_BYTES, (byte) 0);
        return row;
    }

    private byte[] sealed(RowPlace place) {
        return Arrays.copyOfRange(ways[place.way()], at(place), at(place) + ROW_BYTES);
    }

    /** Returns the values of all the key's candidate rows that have its tag, and of its entry in the overflow. */
    List<Long> find(byte[] key) {
        List<byte[]> rows = new ArrayList<>();
        for (int way = 0; way < WAYS; way++) {
            rows.add(row(new RowPlace(way, addressing.row(way, key))));
        }
        overflow.stream()
                .filter(entry -> entry.firstRow() == addressing.row(0, key))
                .forEach(entry -> rows.add(entry.row(SCHEMA)));
        return rows.stream()
                .filter(row -> RowTag.matches(row, 0, addressing.tag(key)))
                .map(row -> ByteBuffer.wrap(row).order(ByteOrder.LITTLE_ENDIAN).getLong(RowTag.BYTES))
                .toList();
    }

    int occupied() {
        int occupied = 0;
        for (byte[] way : ways) {
            for (int at = 0; at < way.length; at += ROW_BYTES) {
                occupied += SCHEMA.isEmpty(way, at) ? 0 : 1;
            }
        }
        return occupied;
    }

    /** Returns a copy of all bytes, to compare. */
    byte[][] matrix() {
        return Arrays.stream(ways).map(byte[]::clone).toArray(byte[][]::new);
    }

    int calls() {
        return calls;
    }

    @Override
    public List<byte[]> read(List<RowPlace> places) {
        calls++;
        assertThat(places).isNotEmpty().hasSizeLessThanOrEqualTo(MAX_PLACES);
        assertThat(new HashSet<>(places)).hasSameSizeAs(places);
        return places.stream().map(this::sealed).toList();
    }

    private static int at(RowPlace place) {
        return (int) place.row() * ROW_BYTES;
    }
}
