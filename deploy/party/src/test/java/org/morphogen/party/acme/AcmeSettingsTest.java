package org.morphogen.party.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AcmeSettingsTest {
    private static final String DIRECTORY = "https://127.0.0.1/dir";
    private static final String EMAIL = "first.last+pir@a.example";

    private static AcmeSettings settings(String domain, String directory, String email) {
        return new AcmeSettings(domain, URI.create(directory), Optional.empty(), Optional.of(email), true, Path.of(""));
    }

    @ParameterizedTest
    @CsvSource({"PIR.a.Example.,pir.a.example", "bücher.example,xn--bcher-kva.example"})
    void spellsADomainAsCertificatesDo(String typed, String kept) {
        assertThat(settings(typed, DIRECTORY, EMAIL).domain()).isEqualTo(kept);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "pir", "127.0.0.1", "::1", "*.a.example", "a.example:443", "https://a.example", "../a"})
    void refusesWhatIsNoDomain(String typed) {
        assertThatThrownBy(() -> settings(typed, DIRECTORY, EMAIL)).hasMessageStartingWith("--domain");
    }

    @Test
    void namesTheOtherFlags() {
        assertThatThrownBy(() -> settings("a.example", "http://127.0.0.1/dir", EMAIL))
                .hasMessageStartingWith("--acme-directory");
        assertThatThrownBy(() -> settings("a.example", DIRECTORY, EMAIL + "," + EMAIL))
                .hasMessageStartingWith("--email");
    }
}
