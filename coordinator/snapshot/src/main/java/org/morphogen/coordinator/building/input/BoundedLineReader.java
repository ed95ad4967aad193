package org.morphogen.coordinator.building.input;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Reads a table's input line by line. A line longer than {@link #MAX_LINE_BYTES} is only reported as too long, so it
 * cannot fill the memory. Accepts LF and CRLF, and a byte order mark at the start. Not thread-safe.
 */
final class BoundedLineReader {
    /** Maximum number of bytes in a line, without the line break. */
    static final int MAX_LINE_BYTES = 1 << 20;

    private static final int BUFFER_BYTES = 1 << 16;
    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

    private final InputStream in;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int next;
    private int limit;

    private byte[] line = new byte[256];
    private int length;
    private boolean tooLong;
    private long number;

    BoundedLineReader(InputStream in) {
        this.in = in;
    }

    /** Moves to the next line; returns false at the end of the stream. */
    boolean advance() throws IOException {
        length = 0;
        tooLong = false;
        boolean any = false;
        while (next < limit || fill()) {
            any = true;
            int end = indexOfNewline();
            append(end);
            next = end;
            if (end < limit) {
                next++;
                break;
            }
        }
        number += any ? 1 : 0;
        trim();
        return any;
    }

    /** Returns the number of the current line, counted from 1. */
    long number() {
        return number;
    }

    /** Whether the current line is longer than {@link #MAX_LINE_BYTES}. If so, its text is not available. */
    boolean isTooLong() {
        return tooLong;
    }

    /** Whether the current line is empty or only white space. */
    boolean isBlank() {
        for (int i = 0; i < length; i++) {
            if (line[i] != ' ' && line[i] != '\t') {
                return false;
            }
        }
        return !tooLong;
    }

    /**
     * Returns the text of the current line. Bytes that are not valid UTF-8 become characters that are invalid in every
     * field.
     */
    String text() {
        return new String(line, 0, length, StandardCharsets.UTF_8);
    }

    /**
     * Returns an array whose first {@link #length} bytes are the current line. The next {@link #advance} changes it.
     */
    byte[] bytes() {
        return line;
    }

    int length() {
        return length;
    }

    private boolean fill() throws IOException {
        next = 0;
        limit = Math.max(0, in.read(buffer, 0, buffer.length));
        return limit > 0;
    }

    private int indexOfNewline() {
        int at = next;
        while (at < limit && buffer[at] != '\n') {
            at++;
        }
        return at;
    }

    private void append(int end) {
        int bytes = end - next;
        tooLong |= length + bytes > MAX_LINE_BYTES;
        if (!tooLong) {
            if (length + bytes > line.length) {
                line = Arrays.copyOf(line, Math.max(length + bytes, 2 * line.length));
            }
            System.arraycopy(buffer, next, line, length, bytes);
            length += bytes;
        }
    }

    private void trim() {
        if (length > 0 && line[length - 1] == '\r') {
            length--;
        }
        int mark = BYTE_ORDER_MARK.length;
        if (number == 1 && length >= mark && Arrays.equals(line, 0, mark, BYTE_ORDER_MARK, 0, mark)) {
            length -= mark;
            System.arraycopy(line, mark, line, 0, length);
        }
    }
}
