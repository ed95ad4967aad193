package org.morphogen.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Deadline;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

class BusyRetriesTest {
    private final Deadline deadline = Deadline.after(1, TimeUnit.HOURS);

    @Test
    void aBusyNodeIsAskedAgain() {
        assertThat(ask(busyFor(Duration.ofMillis(1))).join()).isEqualTo("rows");
    }

    @Test
    void anotherFailureOrATimePastTheDeadlineEndsTheCall() {
        for (MorphogenException failure :
                List.of(FailureReason.UNAVAILABLE.because("gone"), busyFor(Duration.ofHours(2)))) {
            assertThatThrownBy(ask(failure)::join).cause().isSameAs(failure);
        }
    }

    private CompletableFuture<String> ask(MorphogenException first) {
        Iterator<CompletableFuture<String>> answers = List.of(
                        CompletableFuture.<String>failedFuture(first).thenApply(String::strip),
                        CompletableFuture.completedFuture("rows"))
                .iterator();
        return BusyRetries.whileBusy(answers::next, deadline);
    }

    private static MorphogenException busyFor(Duration time) {
        return FailureReason.BUSY.because("full").retryAfter(time);
    }
}
