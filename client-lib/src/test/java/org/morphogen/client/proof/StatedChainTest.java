package org.morphogen.client.proof;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.morphogen.client.proof.StatedChain.Fork;

class StatedChainTest {
    private static final StatedChain OSAKA = stating(new Fork("osaka", 10, Long.MAX_VALUE));

    @Test
    void aForkCountsForTheTimeForWhichBothNameIt() {
        assertCommon(stating(new Fork("osaka", 0, 20)), Optional.of(new Fork("osaka", 10, 20)));
        assertCommon(stating(new Fork("prague", 10, Long.MAX_VALUE)), Optional.empty());
        assertCommon(StatedChain.NOTHING, Optional.empty());
    }

    @Test
    void onePartysWordForAnUnknownForkCounts() {
        assertCommon(stating(Fork.UNKNOWN), Optional.of(Fork.UNKNOWN));
    }

    private static void assertCommon(StatedChain other, Optional<Fork> expected) {
        assertThat(OSAKA.and(other).fork()).isEqualTo(expected);
        assertThat(other.and(OSAKA).fork()).isEqualTo(expected);
    }

    private static StatedChain stating(Fork fork) {
        return new StatedChain(OptionalLong.empty(), OptionalLong.empty(), Optional.empty(), false, Optional.of(fork));
    }
}
