package org.morphogen.server.fairness;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RecentDemandTest {
    private long nanos;
    private final RecentDemand demand = new RecentDemand(() -> nanos);

    @Test
    void aRankLastsForTheRequestsOfOneVisit() {
        for (int i = 0; i < RecentDemand.MAX_REQUESTS_OF_A_VISIT; i++) {
            assertThat(ask(0)).isZero();
        }
        assertThat(ask(0)).isEqualTo(100L * RecentDemand.MAX_REQUESTS_OF_A_VISIT);
    }

    @Test
    void waitingForAnAnswerProlongsAVisitUpToTwoMinutes() {
        try (RecentDemand.Request slow = demand.open(Peer.of(InetAddresses.fromInteger(0)))) {
            slow.charge(100);
            nanos += Duration.ofMinutes(2).toNanos();
            assertThat(ask(0)).isZero();
            nanos++;
            assertThat(ask(0)).isPositive();
        }
    }

    @Test
    void demandHalvesInTenMinutes() {
        ask(0);
        nanos += Duration.ofMinutes(20).toNanos();
        assertThat(ask(0)).isEqualTo(25);
    }

    @Test
    void theCallerThatAskedLongestAgoIsForgotten() {
        IntStream.rangeClosed(0, RecentDemand.MAX_CALLERS).forEach(this::ask);
        nanos += Duration.ofSeconds(6).toNanos();
        assertThat(ask(1)).isPositive();
        assertThat(ask(0)).isZero();
    }

    private long ask(int caller) {
        try (RecentDemand.Request request = demand.open(Peer.of(InetAddresses.fromInteger(caller)))) {
            request.charge(100);
            return request.rank().demand();
        }
    }
}
