package org.morphogen.coordinator.generation.view;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LargeSendsTest {
    private static final int BLOCK_BYTES = 25_000_000;

    @Test
    void slowReadersOfLargeBlocksAreBoundedAndHoldUpNoOrdinaryBlock() {
        LargeSends sends = new LargeSends(2L * BLOCK_BYTES);
        Runnable first = sends.admit(copy(BLOCK_BYTES));
        var _ = sends.admit(copy(BLOCK_BYTES));

        assertThatThrownBy(() -> sends.admit(copy(BLOCK_BYTES))).hasMessageContaining("too many large blocks");
        assertThatCode(() -> sends.admit(copy(LargeSends.MAX_ORDINARY_BYTES))).doesNotThrowAnyException();
        first.run();
        assertThatCode(() -> sends.admit(copy(BLOCK_BYTES))).doesNotThrowAnyException();
    }

    @Test
    void oneCopyCountsOnceUntilItsLastReaderHasEnded() {
        LargeSends sends = new LargeSends(2L * BLOCK_BYTES);
        ByteString head = copy(BLOCK_BYTES);
        List<Runnable> ends =
                Stream.generate(() -> sends.admit(head)).limit(1000).toList();
        var _ = sends.admit(copy(BLOCK_BYTES));

        ends.stream().skip(1).forEach(Runnable::run);
        assertThatThrownBy(() -> sends.admit(copy(BLOCK_BYTES))).hasMessageContaining("too many large blocks");
        ends.getFirst().run();
        assertThatCode(() -> sends.admit(copy(BLOCK_BYTES))).doesNotThrowAnyException();
    }

    private static ByteString copy(int bytes) {
        return ByteString.copyFrom(new byte[bytes]);
    }
}
