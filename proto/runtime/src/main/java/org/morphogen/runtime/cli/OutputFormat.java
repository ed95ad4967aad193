package org.morphogen.runtime.cli;

import java.util.Locale;

/** The output format of a command. */
public enum OutputFormat {
    /** Text for people to read. */
    TEXT,
    /** One JSON document for programs. */
    JSON;

    /** Returns the format's name as it is written on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
