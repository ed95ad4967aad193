package org.morphogen.gateway.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FiguresTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 | 0",
                "4.25 | 4.25",
                "0.000000000000000001 | &lt; 0.000001",
                "0.999999999999999999 | 0.999999…",
                "1234.56789 | 1,234.567…",
                "100000.000021 | 100,000.00…",
                "123456789.123456789 | 123,456,789.12…",
                "100000000000000000000000000 | ≥ 1,000,000,000,000,000"
            })
    void anAmountIsShortAndNeverRoundedUp(String exact, String shown) {
        Html amount = Figures.amount(new BigDecimal(exact).movePointRight(18).toBigIntegerExact(), 18);

        assertThat(amount.markup()).startsWith("<data value=\"" + exact + "\"").endsWith(">" + shown + "</data>");
    }
}
