package org.morphogen.runtime.text;

import java.io.IOException;

/** Says why the rest of a text cannot be read. It never quotes a row, which may be what is looked up. */
public final class BadText extends IOException {
    private static final long serialVersionUID = 1;

    private final long line;
    private final String reason;

    public BadText(long line, String reason) {
        super("line " + line + ": " + reason);
        this.line = line;
        this.reason = reason;
    }

    /** Returns the line, counted from 1. */
    public long line() {
        return line;
    }

    public String reason() {
        return reason;
    }
}
