package org.morphogen.bench.wave;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.addressing.Folds;
import org.morphogen.addressing.LaneChoice;
import org.morphogen.client.proof.WaveShape;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.DpfKeyCodec;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.transport.Limits;

/**
 * The messages that a client sends for a wave, with the lanes and folds that it would choose.
 *
 * @param gigabytes the size of each {@link Table}, in their order
 */
public record WaveModel(List<Double> gigabytes, Levels levels, boolean withFolds) {
    public static final int WAYS = 3;
    public static final WaveModel MAINNET =
            new WaveModel(Stream.of(Table.values()).map(Table::mainnetGigabytes).toList(), Levels.USUAL, true);

    private static final int PAGES_PER_CODE = 13;

    /** How many branches a client looks up for an account, and for a slot. */
    public record Levels(int accounts, int slots) {
        public static final Levels USUAL = new Levels(8, 8);

        public int lookups(Table table, int accountPlaces, int slotPlaces, int codePages) {
            return switch (table) {
                case ACCOUNT_BRANCHES -> accounts * accountPlaces;
                case ACCOUNT_GROUPS -> accountPlaces;
                case SLOT_BRANCHES -> slots * slotPlaces;
                case SLOT_GROUPS -> slotPlaces;
                case CODE -> codePages;
            };
        }
    }

    /** One message to one party. The bytes are those of its keys and rows, in all ways. */
    public record Message(Table table, long upBytes, long downBytes, int keysPerRow) {}

    public ChunkGeometry geometry(Table table) {
        int rowBytes = table.rowBytes();
        long leaves = (long) Math.ceil(gigabytes.get(List.of(Table.values()).indexOf(table))
                * 1e9
                / WAYS
                / rowBytes
                / DpfDomain.ROWS_PER_LEAF);
        return new ChunkGeometry(rowBytes, leaves * DpfDomain.ROWS_PER_LEAF, ChunkGeometry.largestChunkRows(rowBytes));
    }

    public long bytes(Table table) {
        return WAYS * geometry(table).rowsPerWay() * table.rowBytes();
    }

    /** Returns the messages of each round trip. A wave sends nothing to a table for which it has no places. */
    public List<List<Message>> roundTrips(WaveShape shape) {
        return List.copyOf(Stream.of(Table.values())
                .flatMap(table ->
                        messages(
                                table,
                                levels.lookups(table, shape.accounts(), shape.slots(), PAGES_PER_CODE * shape.codes()))
                                .stream())
                .collect(Collectors.groupingBy(
                        message -> message.table().roundTrip(), TreeMap::new, Collectors.toList()))
                .values());
    }

    public List<Message> messages(Table table, int lookups) {
        int max = lookups > LaneChoice.MAX_LOOKUPS ? Limits.MAX_KEYS_PER_WAY : lookups;
        return Stream.iterate(lookups, left -> left > 0, left -> left - max)
                .map(left -> message(table, Math.min(left, max)))
                .toList();
    }

    private Message message(Table table, int lookups) {
        long rows = geometry(table).rowsPerWay();
        int rowBytes = table.rowBytes();
        return Folds.of(lookups, rows, rowBytes)
                .filter(_ -> withFolds)
                .map(folds -> message(table, lookups, folds.answerBytes(), folds.folds()))
                .or(() -> LaneChoice.of(lookups, rows, rowBytes)
                        .map(line -> message(table, line.lanes() * line.keysPerLane(), rowBytes, line.lanes())))
                .orElseGet(() -> message(table, lookups, rowBytes, lookups));
    }

    private Message message(Table table, int keys, int answerBytes, int keysPerRow) {
        long sent = (long) WAYS * keys;
        int keyBytes = DpfKeyCodec.encodedBytes(geometry(table).domain().depth());
        return new Message(table, sent * keyBytes, sent * answerBytes, keysPerRow);
    }

    /** Returns the arithmetic of these waves: the bytes that they scan, times the keys of each row. */
    public double keyBytes(List<WaveShape> waves) {
        return waves.stream()
                .flatMap(wave -> roundTrips(wave).stream())
                .flatMap(List::stream)
                .mapToDouble(message -> (double) bytes(message.table()) * message.keysPerRow())
                .sum();
    }
}
