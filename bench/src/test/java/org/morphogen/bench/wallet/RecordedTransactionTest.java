package org.morphogen.bench.wallet;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.morphogen.hash.Hex;

class RecordedTransactionTest {
    private static final long TIME = 1_716_000_000;

    @Test
    void theAmountIsTheValueOrElseAnArgumentThatIsNoOffsetOrDeadline() {
        assertThat(call(900, 5_000_000, 900).withOtherAmount()).contains(call(899, 5_000_000, 899));
        assertThat(call(0, 96, TIME + 600, 5_000_000).withOtherAmount()).contains(call(0, 96, TIME + 600, 4_999_999));
        assertThat(call(0, 96, TIME + 600).withOtherAmount()).isEmpty();
    }

    private static RecordedTransaction call(long value, long... arguments) {
        String data =
                LongStream.of(arguments).mapToObj(one -> "%064x".formatted(one)).collect(joining("", "0x12345678", ""));
        return new RecordedTransaction(
                "1/2", Map.of("value", Hex.of(value), "data", data), Map.of("time", Hex.of(TIME)), Map.of());
    }
}
