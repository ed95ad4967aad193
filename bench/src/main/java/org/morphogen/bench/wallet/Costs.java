package org.morphogen.bench.wallet;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** What the journeys took with one build of the gateway, on loopback or on one line. Not thread-safe. */
public final class Costs {
    private final Map<Journey, List<Cost>> all = new EnumMap<>(Journey.class);
    private final BiConsumer<Journey, Cost> listener;
    private long peakBytes;
    private ViewMeter.Bytes views = new ViewMeter.Bytes(0, 0);

    /** The listener hears of each journey when it has ended. */
    public Costs(BiConsumer<Journey, Cost> listener) {
        this.listener = listener;
    }

    public void add(Journey journey, Cost cost) {
        all.computeIfAbsent(journey, _ -> new ArrayList<>()).add(cost);
        listener.accept(journey, cost);
    }

    /** Returns a cost for each time that it was played. */
    public List<Cost> of(Journey journey) {
        return List.copyOf(all.getOrDefault(journey, List.of()));
    }

    public long failures() {
        return all.values().stream()
                .flatMap(List::stream)
                .filter(cost -> cost.problem().isPresent())
                .count();
    }

    void noteViews(ViewMeter.Bytes bytes) {
        views = bytes;
    }

    /** Returns the bytes of views during the last session. */
    public ViewMeter.Bytes views() {
        return views;
    }

    void notePeak(long bytes) {
        peakBytes = Math.max(peakBytes, bytes);
    }

    /** Returns the most memory that a gateway has taken with its EVM. */
    public long peakBytes() {
        return peakBytes;
    }
}
