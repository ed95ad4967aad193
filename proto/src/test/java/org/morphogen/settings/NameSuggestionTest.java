package org.morphogen.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NameSuggestionTest {
    private static final List<String> KNOWN = List.of("coordinators", "lookupDeadline", "maxAttempts", "tls");

    @ParameterizedTest
    @CsvSource({
        "coordinator, coordinators",
        "cordinatrs, coordinators",
        "lookupdeadline, lookupDeadline",
        "maxAtempts, maxAttempts",
        "tsl, tls",
        "TLS, tls"
    })
    void findsWhatWasMeant(String typed, String meant) {
        assertThat(NameSuggestion.of(typed, KNOWN)).contains(meant);
        assertThat(NameSuggestion.suggestion(typed, KNOWN)).isEqualTo("; did you mean '" + meant + "'?");
    }

    @Test
    void listsAllNamesWhenNoneIsNear() {
        assertThat(NameSuggestion.of("snapshotFolder", KNOWN)).isEmpty();
        assertThat(NameSuggestion.suggestion("snapshotFolder", KNOWN))
                .isEqualTo("; expected one of coordinators, lookupDeadline, maxAttempts, tls");
    }

    @Test
    void theFirstByNameWinsATie() {
        assertThat(NameSuggestion.of("ac", List.of("ab", "aa"))).contains("aa");
    }

    @Test
    void nothingIsNearWhereNothingIsKnown() {
        assertThat(NameSuggestion.of("x", List.of())).isEmpty();
    }
}
