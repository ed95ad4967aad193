package org.morphogen.runtime.text;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.util.HexFormat;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/** Decodes UTF-8, UTF-16 or UTF-32, and fails with {@link BadText} as soon as a line is too long. Not thread-safe. */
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
        BOMInputStream marked = BOMInputStream.builder()
                .setInputStream(new BufferedInputStream(bytes))
                .setByteOrderMarks(
                        ByteOrderMark.UTF_8,
                        ByteOrderMark.UTF_16LE,
                        ByteOrderMark.UTF_16BE,
                        ByteOrderMark.UTF_32LE,
                        ByteOrderMark.UTF_32BE)
                .get();
        Charset charset = marked.hasBOM() ? Charset.forName(marked.getBOMCharsetName()) : guess(marked);
        return new BufferedReader(new TextReader(new InputStreamReader(marked, charset), maxLineChars));
    }

    private static Charset guess(InputStream in) throws IOException {
        in.mark(8);
        byte[] first = in.readNBytes(8);
        in.reset();
        String hex = HexFormat.of().formatHex(first);
        if (hex.matches("(504b0304|d0cf11e0|1f8b).*")) {
            throw new BadText(1, "looks like a workbook or an archive, not text; save it as CSV");
        }
        // Two characters must fit, since damaged UTF-8 may also begin with zeros.
        if (hex.matches("(?!0{8})((0000....){1,2}|..000000(....0000)?)")) {
            return first[0] == 0 ? UTF_32BE : UTF_32LE;
        }
        // Every other byte of ASCII in UTF-16 is zero.
        if (first.length < 2 || (first[0] == 0) == (first[1] == 0)) {
            return UTF_8;
        }
        return first[0] == 0 ? UTF_16BE : UTF_16LE;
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
