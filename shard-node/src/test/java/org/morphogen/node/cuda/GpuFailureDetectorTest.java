package org.morphogen.node.cuda;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class GpuFailureDetectorTest {
    private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 5);
    private final GpuFailureDetector watch = new GpuFailureDetector(clock::get);

    @Test
    void complainsOfAPassThatDoesNotEnd() {
        long hanging = watch.begin();
        long other = watch.begin();
        clock.addAndGet(TimeUnit.SECONDS.toNanos(30));
        watch.succeeded(other);
        assertThat(watch.problem()).isEmpty();
        clock.incrementAndGet();
        assertThat(watch.problem()).hasValue("has been stuck in one scan for over 30 s");
        watch.succeeded(hanging);
        assertThat(watch.problem()).isEmpty();
    }

    @Test
    void complainsOfPassesThatAllFail() {
        for (int i = 0; i < 7; i++) {
            watch.failed(watch.begin(), new IllegalStateException("no " + i));
        }
        assertThat(watch.problem()).isEmpty();
        watch.succeeded(watch.begin());
        for (int i = 0; i < 7; i++) {
            watch.failed(watch.begin(), new IllegalStateException("no " + i));
        }
        assertThat(watch.problem()).isEmpty();
        watch.failed(watch.begin(), new IllegalStateException("no more"));
        assertThat(watch.problem()).hasValue("has failed 8 times in a row, most recently with no more");
    }
}
