package org.morphogen.gateway.contracts;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.morphogen.failure.FailureReason;

/** Reads a token list from a file or a pipe. */
final class ListFile {
    static final int MAX_BYTES = 8 << 20;

    private static final Pattern PACKED = Pattern.compile("504b0304|d0cf11e0|1f8b.*");

    private ListFile() {}

    /** Returns the text without its byte order mark; fails with SETTINGS_INVALID. */
    static String text(String name, ListEntries entries) {
        byte[] bytes = bytes(name, entries);
        if (bytes.length > MAX_BYTES) {
            throw entries.refusal("is larger than 8 MiB. Keep only the entries of this chain.");
        }
        String first = HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 4));
        if (PACKED.matcher(first).matches()) {
            throw entries.refusal("is a workbook or an archive. Save it as CSV, or unpack it.");
        }
        return new String(bytes, charset(first)).replace("\ufeff", "");
    }

    private static byte[] bytes(String name, ListEntries entries) {
        // The error does not echo the URL, which may hold an API key.
        if (TextList.isUrl(name)) {
            throw FailureReason.SETTINGS_INVALID.because(
                    ContractList.FLAG + ": takes a file, not a URL. Download the list, and name the file.");
        }
        if (name.isBlank()) {
            throw FailureReason.SETTINGS_INVALID.because(
                    ContractList.FLAG + ": is empty. Name a file, 'default' or 'none'.");
        }
        try (InputStream in = open(Path.of(name), entries)) {
            return in.readNBytes(MAX_BYTES + 1);
        } catch (NoSuchFileException | InvalidPathException e) {
            throw entries.refusal("there is no such file. Name a file that lists addresses, 'default' or 'none'.");
        } catch (AccessDeniedException e) {
            throw entries.refusal("this user may not read it. Change its permissions.");
        } catch (IOException e) {
            throw entries.refusal("cannot be read: " + e.getMessage() + ".").causedBy(e);
        }
    }

    private static InputStream open(Path file, ListEntries entries) throws IOException {
        if (Files.isDirectory(file)) {
            throw entries.refusal("is a folder. Name each list in it with a flag of its own.");
        }
        return Files.newInputStream(file);
    }

    /** Tells the encoding by a byte order mark, or by the zeros that pad an ASCII character. */
    private static Charset charset(String firstBytes) {
        if (firstBytes.startsWith("0000")) {
            return UTF_32BE;
        }
        if (firstBytes.matches("(fffe|..00)0000")) {
            return UTF_32LE;
        }
        if (firstBytes.matches("(feff|00).*")) {
            return UTF_16BE;
        }
        return firstBytes.matches("(fffe|..00).*") ? UTF_16LE : UTF_8;
    }
}
