package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.morphogen.runtime.cli.ExitCode;

class OutsideProbeTest {
    private static final Duration MAX_AGE = Duration.ofMinutes(2);

    @Test
    void aReadCountsOnlyIfWalletsTakeItsBlock() {
        assertThat(OutsideProbe.of(7, Optional.of(MAX_AGE), MAX_AGE, 0.25).message())
                .isEqualTo("yes. A verified read of block 7 took 0.25 s. That block is 120 s old.");

        OutsideProbe old = OutsideProbe.of(7, Optional.of(Duration.ofHours(3)), MAX_AGE, 0.25);
        assertThat(old.message()).startsWith("no. ").contains("3 hours old. Wallets refuse it");
        assertThat(old.exitCode()).isEqualTo(ExitCode.DOWN);
        assertThat(OutsideProbe.of(7, Optional.of(Duration.ofHours(3)), Duration.ZERO, 0.25)
                        .success())
                .isTrue();
        assertThat(OutsideProbe.of(7, Optional.empty(), MAX_AGE, 0.25).message())
                .contains("age is unknown");
    }

    @Test
    void wrongOptionsAreWrongUsage() {
        Launched run = Launched.inJvm("probe", "--party0=127.0.0.1:1", "--party1=127.0.0.1:2", "--every=0");

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("--every at least 1");
    }
}
