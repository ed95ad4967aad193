package org.morphogen.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.client.party.FakeState;
import org.morphogen.client.party.Layout;
import org.morphogen.client.party.TwoParties;

/** The moment at which a client closes its connections, which both parties see. */
final class HangingUpTest {
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** A pause follows each of the two rounds, and one more precedes closing. A busy machine only adds to that. */
    @Test
    @Tag("slow")
    void aFurtherPauseHidesHowLongTheCallerTook() {
        FakeState state = FakeState.of(51);
        try (TwoParties parties = TwoParties.start(state.snapshot(), new Layout(1, 1, 1))) {
            long asked;
            try (MorphogenClient client = MorphogenClient.connect(withPause(parties.settings()))) {
                // The first question may take longer than a pause by itself, since it connects to the nodes.
                client.account(state.largeContract());
                asked = System.nanoTime();
                client.account(state.smallContract());
            }

            assertThat(Duration.ofNanos(System.nanoTime() - asked)).isGreaterThanOrEqualTo(PAUSE.multipliedBy(3));
        }
    }

    private static ClientSettings withPause(ClientSettings all) {
        return new ClientSettings(
                all.party0(),
                all.party1(),
                all.connectTimeout(),
                all.lookupDeadline(),
                all.maxAttempts(),
                all.maxKeysPerMessage(),
                PAUSE,
                all.maxCodeBytes());
    }
}
