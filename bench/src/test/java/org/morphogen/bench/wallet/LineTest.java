package org.morphogen.bench.wallet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LineTest {
    private static final long MILLISECOND = 1_000_000;

    @Test
    void bytesQueueBehindEachOtherAndAnIdleLinkSavesNothingUp() {
        ShapedLink link = new ShapedLink(8, Duration.ofMillis(20), 0);

        assertThat(link.arrival(5000, 0)).isEqualTo(25 * MILLISECOND);
        assertThat(link.arrival(1000, MILLISECOND)).isEqualTo(26 * MILLISECOND);
        assertThat(link.arrival(1000, 100 * MILLISECOND)).isEqualTo(121 * MILLISECOND);
    }

    @Test
    void aStreamArrivesWholeAndIsCounted() throws Exception {
        byte[] sent = new byte[100_000];
        new Random(1).nextBytes(sent);
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        LongAdder counted = new LongAdder();

        new ShapedLink(1000, Duration.ofMillis(1), System.nanoTime())
                .copy(new ByteArrayInputStream(sent), received, counted::add);

        assertThat(received.toByteArray()).isEqualTo(sent);
        assertThat(counted.sum()).isEqualTo(sent.length);
    }

    @Test
    void readsRatesAndTheRoundTrip() {
        assertThat(Line.parse("50, 0.5, 40")).isEqualTo(new Line(50, 0.5, Duration.ofMillis(40)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "50,10", "50,0,40", "50M,10M,40ms", "-1,10,40", "50,10,40,1"})
    void saysHowALineIsWritten(String text) {
        assertThatThrownBy(() -> Line.parse(text)).hasMessageContaining("such as 50,10,40");
    }
}
