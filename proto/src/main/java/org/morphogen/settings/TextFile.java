package org.morphogen.settings;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a small file that somebody has written in an editor. */
public final class TextFile {
    private static final char BYTE_ORDER_MARK = 0xFEFF;

    private TextFile() {}

    /**
     * Returns UTF-8, or the UTF-16 that PowerShell writes, without a byte order mark. A failure's message names the cause
     * in words that can follow "cannot be read:".
     */
    public static String read(Path file, int maxMebibytes) throws IOException {
        int most = maxMebibytes << 20;
        try (InputStream in = Files.newInputStream(file)) {
            ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(most + 1));
            if (bytes.limit() > most) {
                throw new IOException("it is over " + maxMebibytes + " MiB");
            }
            char first = bytes.limit() < 2 ? 0 : bytes.getChar(0);
            boolean isUtf16 = first == BYTE_ORDER_MARK || first == Character.reverseBytes(BYTE_ORDER_MARK);
            Charset charset = isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
            String text = charset.newDecoder().decode(bytes).toString();
            return text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text;
        } catch (NoSuchFileException e) {
            throw new IOException("no such file", e);
        } catch (AccessDeniedException e) {
            throw new IOException("permission denied", e);
        } catch (CharacterCodingException e) {
            throw new IOException("it is not UTF-8 text; save it as UTF-8", e);
        }
    }
}
