package org.morphogen.coordinator.following.epoch;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.morphogen.coordinator.following.delta.RowChange;
import org.morphogen.coordinator.following.delta.RowPlace;
import org.morphogen.coordinator.following.delta.RowReader;
import org.morphogen.epoch.Overflow;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowItem;
import org.morphogen.row.RowSchema;
import org.morphogen.row.RowTag;
import org.morphogen.snapshot.ChunkEntry;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.snapshot.TableManifest;

/** All rows of a snapshot in memory, changed block by block. */
final class MemoryTables {
    private final SnapshotDirectory snapshot;
    private final Map<String, Map<RowPlace, byte[]>> rows = new TreeMap<>();
    private int reads;

    MemoryTables(SnapshotDirectory snapshot) {
        this.snapshot = snapshot;
        for (TableManifest table : snapshot.manifest().tables()) {
            Map<RowPlace, byte[]> all = new TreeMap<>();
            table.chunks().forEach(chunk -> load(table, chunk, all));
            rows.put(table.name(), all);
        }
    }

    private void load(TableManifest table, ChunkEntry chunk, Map<RowPlace, byte[]> into) {
        try {
            byte[] bytes = Files.readAllBytes(snapshot.path(chunk.file()));
            for (int row = 0; row < chunk.rows(); row++) {
                into.put(
                        new RowPlace(chunk.way(), chunk.firstRow() + row),
                        Arrays.copyOfRange(bytes, row * table.rowBytes(), (row + 1) * table.rowBytes()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    RowReader reader(TableManifest table) {
        Map<RowPlace, byte[]> all = of(table);
        return places -> {
            synchronized (this) {
                reads++;
            }
            return places.stream()
                    .map(place -> all.getOrDefault(place, new byte[0]))
                    .toList();
        };
    }

    private Map<RowPlace, byte[]> of(TableManifest table) {
        return rows.getOrDefault(table.name(), Map.of());
    }

    /** Returns how often rows were read since the last time. */
    synchronized int takeReads() {
        int taken = reads;
        reads = 0;
        return taken;
    }

    /** Applies a block's changes, or undoes them. */
    void apply(Map<String, List<RowChange>> changes) {
        changes.forEach((table, changed) -> changed.forEach(change -> rows.getOrDefault(table, Map.of())
                .computeIfPresent(change.place(), (_, row) -> xor(row, change.diff()))));
    }

    private static byte[] xor(byte[] one, byte[] other) {
        byte[] sum = one.clone();
        for (int i = 0; i < sum.length; i++) {
            sum[i] ^= other[i];
        }
        return sum;
    }

    /**
     * Returns what each table holds, by name: for each key its tag and its content, whatever row it has, and whether it is
     * in a row or in the overflow. Every row must have its seal.
     */
    SortedMap<String, List<String>> contents(Overflow overflow) {
        SortedMap<String, List<String>> contents = new TreeMap<>();
        for (TableManifest table : snapshot.manifest().tables()) {
            RowSchema schema = table.rowSchema();
            List<String> items = new ArrayList<>();
            of(table).forEach((place, row) -> {
                if (!schema.seal().matches(place.way(), place.row(), row, 0, row.length)) {
                    throw new AssertionError(table.name() + " " + place + " has a wrong seal");
                }
                addItems(schema, row, items);
            });
            for (OverflowEntry entry : overflow.of(table.name())) {
                addItems(schema, entry.row(schema), items);
            }
            items.sort(null);
            contents.put(table.name(), items);
        }
        return contents;
    }

    private static void addItems(RowSchema schema, byte[] row, List<String> items) {
        HexFormat hex = HexFormat.of();
        if (schema instanceof BinsN bins) {
            for (RowItem item : bins.items(row).orElseThrow()) {
                items.add("%016x %s".formatted(item.tag(), hex.formatHex(item.content())));
            }
        } else if (RowTag.read(row, 0) != 0) {
            items.add(hex.formatHex(row, 0, row.length - schema.sealBytes()));
        }
    }
}
