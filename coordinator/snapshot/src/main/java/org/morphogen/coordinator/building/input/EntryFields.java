package org.morphogen.coordinator.building.input;

import java.util.EnumMap;
import java.util.Map;

/**
 * The fields of one entry of the input, as text. Readers reuse an instance for one entry after another. Not
 * thread-safe.
 */
public final class EntryFields {
    private final Map<Column, String> texts = new EnumMap<>(Column.class);

    /** Creates an entry without fields. */
    public EntryFields() {}

    /** Removes all fields, so that the next entry can be set. */
    void clear() {
        texts.clear();
    }

    /** Sets a field; returns false and changes nothing if the entry already has it. */
    boolean set(Column column, String text) {
        return texts.putIfAbsent(column, text) == null;
    }

    /** Whether the entry has the field, even if its text is empty. */
    boolean has(Column column) {
        return texts.containsKey(column);
    }

    /** Returns the field's text; empty if the entry does not have the field. */
    String text(Column column) {
        return texts.getOrDefault(column, "");
    }
}
