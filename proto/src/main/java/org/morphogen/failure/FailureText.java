package org.morphogen.failure;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/**
 * Limits the length of a failure's texts. A failed call carries its message twice in its metadata, once percent-encoded
 * at up to three times its length. Within these limits both copies and the facts stay below
 * {@code Limits.MAX_METADATA_BYTES}; beyond that, the caller would only learn that the metadata was too long.
 */
public final class FailureText {
    /** Maximum length of a failure's message in UTF-8 bytes. */
    static final int MAX_MESSAGE_BYTES = 1000;

    /** Maximum length of all facts of a failure together, names and values, in UTF-8 bytes. */
    static final int MAX_FACTS_BYTES = 1500;

    private FailureText() {}

    /** Returns a failure's message without control characters, truncated to {@link #MAX_MESSAGE_BYTES}. */
    static String message(String text) {
        return printable(text, MAX_MESSAGE_BYTES);
    }

    /**
     * Returns those of a failure's facts that fit into {@link #MAX_FACTS_BYTES}, taken in the order of their names. No
     * fact is truncated.
     */
    static Map<String, String> facts(Map<String, String> facts) {
        Map<String, String> kept = new TreeMap<>();
        int bytes = 0;
        for (Map.Entry<String, String> fact : new TreeMap<>(facts).entrySet()) {
            bytes += utf8Bytes(fact.getKey()) + utf8Bytes(fact.getValue());
            if (bytes > MAX_FACTS_BYTES) {
                break;
            }
            kept.put(printable(fact.getKey(), MAX_FACTS_BYTES), printable(fact.getValue(), MAX_FACTS_BYTES));
        }
        return kept;
    }

    /** Returns a text of somebody else's with spaces in place of what a terminal would act on. */
    public static String printable(String text) {
        return printable(text, Integer.MAX_VALUE);
    }

    private static String printable(String text, int maxBytes) {
        StringBuilder printable = new StringBuilder();
        int bytes = 0;
        for (int at = 0; at < text.length(); ) {
            int c = text.codePointAt(at);
            at += Character.charCount(c);
            String shown = isPrintable(c) ? Character.toString(c) : " ";
            bytes += utf8Bytes(shown);
            if (bytes > maxBytes) {
                return printable.append("...").toString();
            }
            printable.append(shown);
        }
        return printable.toString();
    }

    private static boolean isPrintable(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL, Character.FORMAT, Character.SURROGATE, Character.LINE_SEPARATOR -> false;
            default -> true;
        };
    }

    private static int utf8Bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
