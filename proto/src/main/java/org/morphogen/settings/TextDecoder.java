package org.morphogen.settings;

import com.google.common.io.CharStreams;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/** Turns the bytes of a user's file into text: in the encoding that its byte order mark names, and otherwise as UTF-8. */
public final class TextDecoder {
    /** Why a file with the character U+0000 is refused. */
    public static final String NOT_TEXT = "is not text: it has zero bytes, like UTF-16 without a byte order mark, a"
            + " workbook or an archive. Save it as UTF-8 (a table as CSV), or unpack it";

    private TextDecoder() {}

    /**
     * Returns the text without its byte order mark. The caller must refuse U+0000 with {@link #NOT_TEXT}.
     *
     * @param undecodable REPLACE where parts of the file are skipped, which may then be in any encoding
     */
    public static Reader open(InputStream bytes, CodingErrorAction undecodable) throws IOException {
        BOMInputStream in = BOMInputStream.builder()
                .setInputStream(bytes)
                .setByteOrderMarks(
                        ByteOrderMark.UTF_8,
                        ByteOrderMark.UTF_16LE,
                        ByteOrderMark.UTF_16BE,
                        ByteOrderMark.UTF_32LE,
                        ByteOrderMark.UTF_32BE)
                .get();
        Charset charset = in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : StandardCharsets.UTF_8;
        return new InputStreamReader(in, charset.newDecoder().onMalformedInput(undecodable));
    }

    /** Returns a whole text, like {@link #open}, and refuses U+0000 itself. */
    public static String decode(byte[] bytes, CodingErrorAction undecodable) throws IOException {
        String text = CharStreams.toString(open(new ByteArrayInputStream(bytes), undecodable));
        if (text.indexOf(0) >= 0) {
            throw new IOException("it " + NOT_TEXT);
        }
        return text;
    }
}
