package org.morphogen.bench.endurance;

import java.util.List;
import java.util.function.ToDoubleFunction;

/** What the table and the plot show for each process. */
public enum Quantity {
    WRITTEN("KB written a block"),
    DISK("MB of disk"),
    LIVE_HEAP("MB of live heap"),
    PAUSE("ms of longest pause"),
    OPEN_FILES("open files"),
    RESIDENT("MB resident");

    private final String label;

    Quantity(String label) {
        this.label = label;
    }

    public String label() {
        return label;
    }

    /** Returns the value over the blocks from the first of these samples to the last: a mean of writes, else a maximum. */
    public double over(List<Sample> samples, String process) {
        Sample first = samples.getFirst();
        Sample last = samples.getLast();
        ToDoubleFunction<Sample.Footprint> value = switch (this) {
            case WRITTEN ->
                one -> (one.writtenBytes() - first.of(process).writtenBytes()) / 1e3 / (last.blocks() - first.blocks());
            case DISK -> one -> one.diskBytes() / 1e6;
            case LIVE_HEAP -> one -> one.liveHeapBytes() / 1e6;
            case PAUSE -> Sample.Footprint::pauseMillis;
            case OPEN_FILES -> one -> (double) one.openFiles();
            case RESIDENT -> one -> one.residentBytes() / 1e6;
        };
        return samples.stream()
                .skip(1)
                .map(sample -> sample.of(process))
                .mapToDouble(value)
                .max()
                .orElseThrow();
    }
}
