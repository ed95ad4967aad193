package org.morphogen.bench.measure;

/** The unit of a measured figure. */
public enum Unit {
    /** A multiple of the baseline. */
    RATIO(""),
    COUNT(""),
    MICROS(" µs"),
    MILLIS(" ms"),
    SECONDS(" s"),
    MEGABYTES(" MB");

    private final String suffix;

    Unit(String suffix) {
        this.suffix = suffix;
    }

    /** Returns the text that follows a figure of this unit, such as {@code " ms"}. */
    String suffix() {
        return suffix;
    }
}
