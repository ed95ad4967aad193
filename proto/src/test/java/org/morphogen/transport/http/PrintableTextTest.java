package org.morphogen.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PrintableTextTest {
    @Test
    void isShortAndPrintable() {
        assertThat(PrintableText.of("plain text, 0x12")).isEqualTo("plain text, 0x12");
        assertThat(PrintableText.of("a\nb\u0000c\u00e9d\u007f")).isEqualTo("a?b?c?d?");
        assertThat(PrintableText.of("x".repeat(96))).isEqualTo("x".repeat(96));
        assertThat(PrintableText.of("x".repeat(97))).isEqualTo("x".repeat(96) + "...");
    }

    @Test
    void saysThatThereIsNone() {
        assertThat(PrintableText.of(null)).isEqualTo("no reason given");
        assertThat(PrintableText.of("")).isEmpty();
    }
}
