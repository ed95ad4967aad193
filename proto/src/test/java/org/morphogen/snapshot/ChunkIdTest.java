package org.morphogen.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ChunkIdTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "..", "../../etc", "/etc", "a/b", "a\u0000", "A", "a.b", "-a", "a\n"})
    void aTableIsNeverAPath(String table) {
        assertThatThrownBy(() -> new ChunkId(table, 0, 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("table");
    }

    @Test
    void namesAreTheSameInEveryLocale() {
        Locale before = Locale.getDefault();
        Locale.setDefault(Locale.forLanguageTag("ar-EG"));
        try {
            assertThat(new ChunkId("accounts", 2, 13).fileName()).isEqualTo("accounts/way-2/chunk-00013.rows");
        } finally {
            Locale.setDefault(before);
        }
    }
}
