package org.morphogen.coordinator.building.readback;

/** What a table, or several of its rows together, hold under a key. Callers must not change the arrays. */
final class FoundItem {
    private final byte[] key;
    private final byte[] content;

    FoundItem(byte[] key, byte[] content) {
        this.key = key;
        this.content = content;
    }

    byte[] key() {
        return key;
    }

    byte[] content() {
        return content;
    }
}
