package org.morphogen.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TextFileTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void aByteOrderMarkNamesTheEncoding(String encoding) throws IOException {
        assertThat(read("\ufeffGrüße", encoding)).isEqualTo("Grüße");
    }

    @ParameterizedTest
    @CsvSource({
        "secret, UTF-16LE, UTF-16 without a byte order mark",
        "secret, UTF-32BE, zero bytes",
        "Grüße, UTF-16BE, nor UTF-16 with a byte order mark",
        "Grüße, ISO-8859-1, not UTF-8"
    })
    void withoutOneOnlyUtf8IsRead(String text, String encoding, String cause) throws IOException {
        assertThat(read(text, "UTF-8")).isEqualTo(text);
        assertThatThrownBy(() -> read(text, encoding))
                .hasMessageContainingAll(cause, "it as UTF-8")
                .hasMessageNotContaining(text);
    }

    private String read(String text, String encoding) throws IOException {
        return TextFile.read(Files.writeString(folder.resolve("text"), text, Charset.forName(encoding)), 1);
    }
}
