package org.morphogen.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.morphogen.coordinator.cluster.otherparty.OtherPartySettings;
import org.morphogen.coordinator.cluster.otherparty.OtherPartyWatch;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.transport.TrustSettings;

/** The other party adds a name to its view before each poll, to mark wallets. */
class EchoedHostsTest {
    private final AtomicLong nanos = new AtomicLong();

    @Test
    void sevenListsADayAreRepeated() {
        try (FakeOtherParty other = new FakeOtherParty()) {
            OtherPartySettings settings =
                    new OtherPartySettings(List.of(other.endpoint()), List.of(), TrustSettings.NONE, Optional.empty());
            OtherPartyWatch watch = new OtherPartyWatch(0, Optional.of(settings), Duration.ofSeconds(1), nanos::get);
            assertThat(echo(watch)).isEmpty();
            for (int names = 1; names <= 8; names++) {
                other.listCoordinators("127.0.0.1:" + names);
                // A coordinator that does not lead states nothing, and counts all the same.
                watch.poll();
                if (names != 2) {
                    assertThat(echo(watch)).hasSize(names <= 7 ? names : 0);
                }
            }
            nanos.set(Duration.ofHours(23).toNanos());
            assertThat(echo(watch)).isEmpty();
            nanos.set(Duration.ofHours(24).toNanos());
            assertThat(echo(watch)).hasSize(8);
        }
    }

    private static List<String> echo(OtherPartyWatch watch) {
        watch.poll();
        ClusterView.Builder own = ClusterView.newBuilder();
        watch.state(own);
        return own.getOtherCoordinatorsList();
    }
}
