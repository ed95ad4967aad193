package org.morphogen.transport.http;

import org.jspecify.annotations.Nullable;

/**
 * Makes text from an untrusted source, such as a node's reply, fit for messages: shortens it and makes it printable.
 */
public final class PrintableText {
    private static final int MAX_CHARS = 96;

    private PrintableText() {}

    /**
     * Returns at most the first {@value #MAX_CHARS} characters of a text. All characters that are not printable ASCII
     * become question marks.
     */
    public static String of(@Nullable String text) {
        return of(text, MAX_CHARS);
    }

    /** Does the same with another limit. */
    public static String of(@Nullable String text, int maxChars) {
        if (text == null) {
            return "no reason given";
        }
        StringBuilder out = new StringBuilder();
        text.codePoints().limit(maxChars).forEach(c -> out.appendCodePoint(c >= ' ' && c < 0x7f ? c : '?'));
        return text.length() > maxChars ? out + "..." : out.toString();
    }
}
