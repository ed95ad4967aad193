package org.morphogen.coordinator.following.delta;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.epoch.Overflow;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.row.RowSchema;

/** The keys of one table that are in the overflow while a delta is planned. Not thread-safe. */
final class OverflowingKeys {
    private final String table;
    private final RowSchema schema;
    private final Map<Long, List<LooseKey>> byTag = new HashMap<>();

    /** Takes the table's entries of the overflow before the block. */
    OverflowingKeys(String table, RowSchema schema, TableAddressing addressing, List<OverflowEntry> entries) {
        this.table = table;
        this.schema = schema;
        for (OverflowEntry entry : entries) {
            put(new LooseKey(LooseKey.candidates(addressing, entry.firstRow(), entry.tag()), entry.row(schema)));
        }
    }

    /** Returns the key with this row in way 0 and this tag that the edit is about. */
    Optional<LooseKey> find(long firstRow, long tag, RowEdit edit) {
        return byTag.getOrDefault(tag, List.of()).stream()
                .filter(key -> key.firstRow() == firstRow && edit.isAbout(key.row()))
                .findFirst();
    }

    void put(LooseKey key) {
        byTag.computeIfAbsent(key.tag(), _ -> new ArrayList<>()).add(key);
    }

    void remove(LooseKey key) {
        byTag.getOrDefault(key.tag(), new ArrayList<>()).remove(key);
    }

    /** Returns the keys that get another chance to find a row at this epoch. */
    List<LooseKey> due(long epoch) {
        return Overflow.due(
                epoch, keys().sorted(Comparator.comparing(this::entry)).toList());
    }

    List<OverflowEntry> entries() {
        return keys().map(this::entry).sorted().toList();
    }

    private Stream<LooseKey> keys() {
        return byTag.values().stream().flatMap(List::stream);
    }

    private OverflowEntry entry(LooseKey key) {
        return OverflowEntry.of(table, key.firstRow(), schema, key.row());
    }
}
