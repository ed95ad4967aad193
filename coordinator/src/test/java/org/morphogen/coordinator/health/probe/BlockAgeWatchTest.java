package org.morphogen.coordinator.health.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.ClusterView;

final class BlockAgeWatchTest {
    @Test
    void aBlockWhoseHeaderIsUnavailableIsDatedByTheView() throws InterruptedException {
        ClusterView.Builder view = ClusterView.newBuilder();
        view.getServingBuilder().setHeadSince(70);
        Instant now = Instant.ofEpochSecond(100);
        Duration limit = Duration.ofMinutes(2);
        BlockAgeWatch watch = new BlockAgeWatch(
                () -> Optional.of(new Prober.Sight(view.build(), List.of(), List.of())),
                _ -> {
                    throw FailureReason.UNAVAILABLE.because("Starting.");
                },
                limit,
                InstantSource.fixed(now));

        watch.poll();

        assertThat(watch.age()).isEqualTo(new BlockAge(now, Optional.of(Instant.ofEpochSecond(70)), limit));
    }
}
