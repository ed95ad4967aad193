package org.morphogen.runtime.text;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.CodingErrorAction;
import org.morphogen.settings.TextDecoder;

/**
 * Reads a text of any size as {@link TextDecoder} decodes it. Fails with {@link BadText} as soon as a line is too long, or
 * is no text. Not thread-safe.
 */
public final class TextReader extends Reader {
    public static final int MAX_LINE_CHARS = 1 << 20;

    private final Reader in;
    private final int maxLineChars;
    private long line = 1;
    private int length;
    private char previous;

    private TextReader(Reader in, int maxLineChars) {
        this.in = in;
        this.maxLineChars = maxLineChars;
    }

    /** Returns the text without its byte order mark. Bytes that cannot be decoded show in {@link #isGarbled}. */
    public static BufferedReader open(InputStream bytes) throws IOException {
        return open(bytes, MAX_LINE_CHARS);
    }

    /** As {@link #open(InputStream)}, with another limit on a line's length, as minified JSON needs. */
    public static BufferedReader open(InputStream bytes, int maxLineChars) throws IOException {
        return new BufferedReader(new TextReader(TextDecoder.open(bytes, CodingErrorAction.REPLACE), maxLineChars));
    }

    /** Whether a text was in another encoding than it was read in. */
    public static boolean isGarbled(String text) {
        return text.indexOf('\ufffd') >= 0;
    }

    @Override
    public int read(char[] into, int offset, int most) throws IOException {
        int count = in.read(into, offset, most);
        for (int i = offset; i < offset + count; i++) {
            char next = into[i];
            if (next == '\n' || next == '\r') {
                line += next == '\n' && previous == '\r' ? 0 : 1;
                length = 0;
            } else if (next == 0) {
                throw new BadText(line, TextDecoder.NOT_TEXT);
            } else if (++length > maxLineChars) {
                throw new BadText(line, "is longer than " + maxLineChars + " characters");
            }
            previous = next;
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
