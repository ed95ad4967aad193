package org.morphogen.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.morphogen.client.party.FakeState;
import org.morphogen.client.party.Layout;
import org.morphogen.client.party.TwoParties;

final class UsedBytesTest {
    @Test
    void viewsQueriesAndAnswersAreCounted() {
        FakeState state = FakeState.of(51);
        try (TwoParties parties = TwoParties.start(state.snapshot(), new Layout(1, 1, 1));
                MorphogenClient client = MorphogenClient.connect(parties.settings())) {
            long sent = client.bytesSent();
            long received = client.bytesReceived();
            assertThat(received).isPositive();

            int proofNodes = client.account(state.smallContract()).proof().size();

            assertThat(client.bytesSent()).isGreaterThan(sent);
            assertThat(client.bytesReceived()).isGreaterThan(received + 32L * proofNodes);
        }
    }
}
