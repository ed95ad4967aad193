package org.morphogen.bench.measure;

import java.util.List;

/** The least, the median and the greatest of several measured values. */
public record Spread(double least, double median, double most) {
    /** Returns the spread of a figure that was counted, computed or measured once. */
    public static Spread of(double value) {
        return new Spread(value, value, value);
    }

    /** Returns the least, the median and the greatest of these values, of which there must be at least one. */
    public static Spread of(List<Double> values) {
        if (values.isEmpty()) {
            throw new IllegalArgumentException("values: must not be empty");
        }
        List<Double> sorted = values.stream().sorted().toList();
        int middle = sorted.size() / 2;
        double median = sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
        return new Spread(sorted.getFirst(), median, sorted.getLast());
    }
}
