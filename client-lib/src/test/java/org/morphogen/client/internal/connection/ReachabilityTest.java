package org.morphogen.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

final class ReachabilityTest {
    private long seconds;
    private final Reachability party = new Reachability(() -> TimeUnit.SECONDS.toNanos(seconds));

    private final class FakeConnection implements Reachability.Connection {
        boolean isStarted;
        Optional<MorphogenException> failure = Optional.empty();

        @Override
        public void start() {
            isStarted = true;
        }

        @Override
        public void end(MorphogenException why) {
            failure = Optional.of(why);
            party.remove(this, why);
        }
    }

    private List<FakeConnection> connect(int count) {
        List<FakeConnection> all =
                Stream.generate(FakeConnection::new).limit(count).toList();
        all.forEach(party::add);
        return all;
    }

    @Test
    void offlineFiveNodesAreTriedInAMinuteAndTheOthersGetTheFirstCause() {
        party.watchFailed("reset");
        party.watchFailed("refused");
        List<FakeConnection> all = new ArrayList<>();
        for (; seconds <= 60; seconds++) {
            all.addAll(connect(16));
            all.stream()
                    .filter(one -> one.isStarted)
                    .forEach(one -> one.end(FailureReason.UNAVAILABLE.because("no route")));
        }

        assertThat(all).filteredOn(one -> one.isStarted).hasSize(5);
        assertThat(all.getLast().failure.orElseThrow()).hasMessage("reset (Last attempt: no route)");
        party.viewArrived();
        assertThat(connect(16)).allMatch(one -> one.isStarted);
    }

    @Test
    void nodesAreReachedWithoutCoordinators() {
        party.watchFailed("refused");
        List<FakeConnection> all = connect(16);

        party.heard(all.get(1));

        assertThat(all).allMatch(one -> one.isStarted && one.failure.isEmpty());
    }

    @Test
    void onlySilentConnectionsAreDroppedAndTheirRequestsRepeated() {
        List<FakeConnection> both = connect(2);
        both.forEach(party::heard);
        seconds = 8;
        party.heard(both.getLast());

        party.dropSilent(Duration.ofSeconds(3));

        assertThat(both.getFirst().failure.orElseThrow().retryAfter()).contains(Duration.ZERO);
        assertThat(both.getLast().failure).isEmpty();
    }

    @Test
    void whenTheNetworkIsBackOldHandshakesBeginAnewAndLongScansGoOn() {
        List<FakeConnection> both = connect(2);
        party.heard(both.getLast());
        party.watchFailed("silent");
        seconds = 20;

        party.viewArrived();

        assertThat(both.getFirst().failure).isPresent();
        assertThat(both.getLast().failure).isEmpty();
    }
}
