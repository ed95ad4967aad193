package org.morphogen.settings;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a small file that somebody has written in an editor. */
public final class TextFile {
    private TextFile() {}

    /**
     * Returns the text as {@link TextDecoder} reads it. A failure's message names the cause in words that can follow
     * "cannot be read:".
     */
    public static String read(Path file, int maxMebibytes) throws IOException {
        int most = maxMebibytes << 20;
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(most + 1);
            if (bytes.length > most) {
                throw new IOException("it is over " + maxMebibytes + " MiB");
            }
            return TextDecoder.decode(bytes, CodingErrorAction.REPORT);
        } catch (NoSuchFileException e) {
            throw new IOException("no such file", e);
        } catch (AccessDeniedException e) {
            throw new IOException("permission denied", e);
        } catch (CharacterCodingException e) {
            throw new IOException("it is not UTF-8 text, nor UTF-16 with a byte order mark; save it as UTF-8", e);
        }
    }
}
