package org.morphogen.deploy.launch;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.BytesKey;
import org.morphogen.client.lookup.LookupKey;
import org.morphogen.failure.FailureReason;
import org.morphogen.row.Account32;
import org.morphogen.row.BinsN;
import org.morphogen.row.BytesN;
import org.morphogen.row.RowSchema;

/**
 * Parses the keys that a user wants to look up. Failure messages never contain a key, because the user wants to hide
 * it.
 */
final class LookupKeyParser {
    private static final String INPUT = "-";

    /** Maximum number of bytes that are read from standard input; enough for some 20,000 addresses. */
    private static final int MAX_INPUT_BYTES = 1 << 20;

    private LookupKeyParser() {}

    /** Returns the keys from the command line, with the lines of standard input in place of {@code -}. */
    static List<String> withInput(List<String> keys, InputStream input) {
        List<String> all = new ArrayList<>();
        for (String key : keys) {
            if (key.equals(INPUT)) {
                all.addAll(read(input));
            } else {
                all.add(key);
            }
        }
        if (all.isEmpty()) {
            throw FailureReason.REQUEST_INVALID.because("There is no key on standard input.");
        }
        return all;
    }

    private static List<String> read(InputStream input) {
        try {
            byte[] bytes = input.readNBytes(MAX_INPUT_BYTES + 1);
            if (bytes.length > MAX_INPUT_BYTES) {
                throw FailureReason.REQUEST_INVALID.because(
                        "Standard input has more than " + MAX_INPUT_BYTES + " bytes of keys. Ask in several calls.");
            }
            return new String(bytes, StandardCharsets.UTF_8)
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .toList();
        } catch (IOException e) {
            throw FailureReason.REQUEST_INVALID
                    .because("Keys cannot be read from standard input.")
                    .causedBy(e);
        }
    }

    /** Parses one key: an address or hex bytes, depending on the table's schema. */
    static LookupKey parse(RowSchema schema, String text) {
        return switch (schema) {
            case Account32 _ -> Address.parse(text);
            case BytesN _, BinsN _ -> plain(text);
        };
    }

    private static LookupKey plain(String text) {
        try {
            return BytesKey.of(HexFormat.of().parseHex(text.replaceFirst("^0x", "")));
        } catch (IllegalArgumentException e) {
            throw FailureReason.REQUEST_INVALID.because("A key is an even number of hex digits.");
        }
    }
}
