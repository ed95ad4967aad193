package org.morphogen.coordinator.upkeep.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.ServedGeneration;

class BackupStartTest {

    @Test
    void waitsForTheHeadUnlessThePartyIsStuck() {
        assertThat(isAllowed(OptionalLong.of(102), 0, "")).isTrue();
        assertThat(isAllowed(OptionalLong.of(1100), 0, "")).isFalse();
        assertThat(isAllowed(OptionalLong.of(1100), 3600, ""))
                .as("just restarted")
                .isFalse();
        assertThat(isAllowed(OptionalLong.of(1100), 30, "No blocks come.")).isFalse();
        assertThat(isAllowed(OptionalLong.of(1100), 3600, "No blocks come.")).isTrue();
    }

    @Test
    void aPartyThatKeepsPaceSomeBlocksBehindIsNotCatchingUp() {
        assertThat(isAllowed(OptionalLong.of(108), 1, "")).isFalse();
        assertThat(isAllowed(OptionalLong.of(108), 6, "")).isTrue();
    }

    @Test
    void withoutAnExecutionClientWaitsUntilTheHeadRests() {
        assertThat(isAllowed(OptionalLong.empty(), 1, "")).isFalse();
        assertThat(isAllowed(OptionalLong.empty(), 6, "")).isTrue();
    }

    private static boolean isAllowed(OptionalLong newest, long standingSeconds, String stalled) {
        ServedGeneration serving = ServedGeneration.newBuilder()
                .setHead(EpochBinding.newBuilder().setBlockNumber(100))
                .setHeadSince(1000)
                .setStalled(stalled)
                .build();
        return BackupStart.isAllowed(serving, newest, Instant.ofEpochSecond(1000 + standingSeconds));
    }
}
