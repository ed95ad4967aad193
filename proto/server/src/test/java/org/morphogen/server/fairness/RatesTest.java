package org.morphogen.server.fairness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.settings.ByteSize;

/** Time passes only while somebody sleeps. */
final class RatesTest {
    private static final Optional<ByteSize> MEBIBYTE = Optional.of(new ByteSize(1 << 20));

    private final Peer one = Peer.of(InetAddress.ofLiteral("192.0.2.1"));
    private long now = Long.MAX_VALUE - 1_000;
    private final long begin = now;
    private final MonotonicClock clock = new MonotonicClock() {
        @Override
        public long nanos() {
            return now;
        }

        @Override
        public void sleep(Duration time) throws InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            now += time.toNanos();
        }
    };

    @Test
    void eachCircuitOfTorIsACaller() {
        RateLimit limit = new RateLimit(10, clock);
        limit.charge(Peer.of(InetAddress.ofLiteral("fc00:dead:beef:4dad::0:29")), 650);
        assertThat(limit.debt(Peer.of(InetAddress.ofLiteral("fc00:dead:beef:4dad::0:29"))))
                .hasSeconds(5);
        assertThat(limit.debt(Peer.of(InetAddress.ofLiteral("fc00:dead:beef:4dad::0:2a"))))
                .isZero();
    }

    @Test
    void aCallerPaysOffWhatExceedsAMinute() {
        RateLimit limit = new RateLimit(10, clock);
        limit.charge(one, 600);
        assertThat(limit.debt(one)).isZero();

        limit.charge(Peer.of(InetAddress.ofLiteral("192.0.2.1")), 50);
        assertThat(limit.debt(one)).hasSeconds(5);
        assertThat(limit.debt(Peer.of(InetAddress.ofLiteral("192.0.2.2")))).isZero();
        assertThat(limit.debt(Peer.of(InetAddress.ofLiteral("192.0.2.1"), () -> true)))
                .isZero();

        now += Duration.ofHours(1).toNanos();
        limit.charge(one, 610);
        assertThat(limit.debt(one)).as("an hour's pause saves up no more").hasSeconds(1);
    }

    @Test
    void aCancelledCallIsNotCharged() throws InterruptedException {
        Uplink line = new Uplink(Optional.empty(), MEBIBYTE, clock);
        line.await(one, 70 << 20);
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> line.await(one, 50 << 20)).isInstanceOf(InterruptedException.class);

        line.await(one, 1);

        assertThat(Duration.ofNanos(now - begin)).hasSeconds(10);
    }

    @Test
    void theLineCarriesItsRate() throws InterruptedException {
        Uplink line = new Uplink(MEBIBYTE, Optional.empty(), clock);
        line.await(one, 3 << 20);
        line.await(Peer.LOCAL, 1 << 20);

        assertThat(Duration.ofNanos(now - begin)).hasSeconds(4);
    }

    @Test
    void aCallerOverItsCeilingWaitsAlone() throws InterruptedException {
        Uplink line = new Uplink(Optional.empty(), MEBIBYTE, clock);
        line.await(one, 70 << 20);
        line.await(Peer.LOCAL, 1 << 20);
        assertThat(now).isEqualTo(begin);

        line.await(one, 1);
        assertThat(Duration.ofNanos(now - begin)).hasSeconds(10);
    }
}
