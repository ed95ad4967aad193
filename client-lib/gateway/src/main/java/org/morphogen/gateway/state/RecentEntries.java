package org.morphogen.gateway.state;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map that keeps the entries that were used last. Not thread-safe. */
final class RecentEntries<K, V> extends LinkedHashMap<K, V> {
    private static final long serialVersionUID = 1;
    private static final float LOAD = 0.75f;

    private final int most;

    RecentEntries(int most) {
        super(16, LOAD, true);
        this.most = most;
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > most;
    }
}
