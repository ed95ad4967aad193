package org.morphogen.client.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyDialer;
import org.morphogen.transport.Route;
import org.morphogen.transport.SocksProxy;

final class HeartbeatTest {
    private long millis;

    @ParameterizedTest
    @CsvSource({
        "a good line, 40, 160, false, false, 40",
        "a changed network, 999999, 160, false, true, 4160",
        "no network, 999999, 10000, false, true, 14000",
        "a line with a full buffer, 9000, 10000, false, false, 13000",
        "a paused coordinator, 8200, 5000, false, false, 8200",
        "a slow circuit, 12000, 2000, true, false, 12000"
    })
    void onlyADeadConnectionIsGivenUp(String line, long pong, long connect, boolean tor, boolean isDead, long end)
            throws InterruptedException {
        Heartbeat.Pong answer = timeout -> {
            millis = Math.clamp(pong, millis, millis + timeout.toMillis());
            return millis >= pong;
        };
        Route route = tor ? Route.isolated(Optional.of(SocksProxy.parse("socks5h://127.0.0.1:1"))) : Route.DIRECT;

        Optional<Duration> silence = new Heartbeat(() -> answer, () -> millis += connect, route).check();

        assertThat(silence.isPresent()).as(line).isEqualTo(isDead);
        assertThat(millis).isEqualTo(end);
    }

    /** With five attempts at nodes, that makes 20 for each party. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aPartyThatIsCutOffIsTriedFifteenTimesAMinuteAtMost(int coordinators) {
        Coordinators party = new Coordinators(
                0,
                Collections.nCopies(coordinators, new Endpoint("127.0.0.1", 1)),
                PartyDialer.LOOPBACK,
                Runnable::run);
        int attempts = -1;
        while (millis < 60_000) {
            party.reachability().watchFailed("reset");
            attempts++;
            Duration pause = ViewFollower.pause(party, attempts + 1, Duration.ZERO);
            assertThat(pause).isLessThan(Duration.ofSeconds(7));
            millis += pause.toMillis();
        }
        assertThat(attempts).isLessThanOrEqualTo(15);
    }
}
