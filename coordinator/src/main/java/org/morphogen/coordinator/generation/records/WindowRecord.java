package org.morphogen.coordinator.generation.records;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;

/**
 * The record in ZooKeeper of the window of a generation that is not the served one: it catches up with the chain before
 * it is served, or was served before.
 *
 * @param window epochs that clients can query, oldest first; the last is the head
 * @param stalled why the generation is stuck at its head; empty while new blocks are applied to it
 * @param stallCode the code of its reason; a stored record may lack it
 */
public record WindowRecord(
        long generation,
        List<EpochRecord> window,
        String stalled,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
        String stallCode) {
    /** Number of characters of the explanation {@code stalled} that are stored; the rest is cut off. */
    static final int STALLED_CHARS_KEPT = 2000;

    public WindowRecord {
        window = List.copyOf(window);
        if (window.isEmpty()) {
            throw new IllegalArgumentException("window: no epoch");
        }
        stalled = kept(stalled);
    }

    public WindowRecord(long generation, List<EpochRecord> window, String stalled) {
        this(generation, window, stalled, "");
    }

    /** Cuts an explanation to the length that is stored in ZooKeeper. */
    static String kept(String stalled) {
        return stalled.substring(0, Math.min(stalled.length(), STALLED_CHARS_KEPT));
    }

    /** Returns the newest epoch of the window. */
    public EpochRecord head() {
        return window.getLast();
    }
}
