package org.morphogen.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.morphogen.client.lookup.Absent;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.party.FakeCoordinator;
import org.morphogen.client.party.FakeSnapshot;
import org.morphogen.client.party.Layout;
import org.morphogen.client.party.TwoParties;

/** A client knows one coordinator of party 0, and learns the second from the view. */
final class SeveralCoordinatorsTest {
    private final TwoParties parties = TwoParties.start(FakeSnapshot.of(21), Layout.TWO_BY_TWO);
    private final FakeCoordinator first = parties.party0().coordinators().get(0);
    private final FakeCoordinator second = parties.party0().coordinators().get(1);
    private final FakeCoordinator foreign = parties.party1().coordinators().get(1);

    @BeforeEach
    void nameAll() {
        parties.party1().change(view -> view.addCoordinators(foreign.endpoint().toString()));
        parties.party0()
                .change(view -> view.addCoordinators(
                                "localhost:" + foreign.endpoint().port())
                        .addCoordinators("needs-tor.onion:80")
                        .addCoordinators(second.endpoint().toString()));
    }

    @AfterEach
    void stop() {
        parties.close();
    }

    @Test
    void theSecondTakesOverButNoProcessOfTheOtherParty() {
        try (MorphogenClient client = connect()) {
            await().until(() -> first.watchers() == 1);
            assertThat(second.calls()).isEmpty();

            first.close();

            await().until(() -> second.watchers() == 1);
            assertThat(foreign.calls()).isEmpty();
            assertThat(client.parties().getFirst().coordinators()).containsExactly(first.endpoint());
        }
    }

    @Test
    void aCoordinatorThatLosesZooKeeperIsLeft() {
        try (MorphogenClient client = connect()) {
            await().until(() -> first.watchers() == 1);
            loseZooKeeper(first);

            await().until(() -> second.watchers() == 1 && first.watchers() == 0);
            assertLooksUp(client);
        }
    }

    @Test
    void aNewClientDoesNotBeginThere() {
        loseZooKeeper(first);
        try (MorphogenClient client = connect()) {
            await().until(() -> second.watchers() == 1);
            assertThat(first.watches()).isZero();
            assertLooksUp(client);
        }
    }

    @Test
    void ifAllHaveLostItTheLastViewIsUsed() {
        loseZooKeeper(first);
        loseZooKeeper(second);
        try (MorphogenClient client = connect()) {
            await().until(() -> first.watches() > 0 && second.watches() > 0);
            assertLooksUp(client);
        }
    }

    private static void assertLooksUp(MorphogenClient client) {
        assertThat(client.lookup("accounts", Address.of(new byte[20]))).isInstanceOf(Absent.class);
    }

    private static void loseZooKeeper(FakeCoordinator coordinator) {
        coordinator.publish(
                coordinator.view().toBuilder().setZookeeperAway(true).build());
    }

    private MorphogenClient connect() {
        ClientSettings named = ClientSettings.named(
                first.endpoint().toString(),
                parties.party1().endpoints().getFirst().toString());
        // A client settles for the first view if no better one comes in time, which a busy machine must not decide.
        return MorphogenClient.connect(new ClientSettings(
                named.party0(),
                named.party1(),
                Duration.ofMinutes(10),
                named.lookupDeadline(),
                named.maxAttempts(),
                named.maxKeysPerMessage(),
                named.roundPause(),
                named.maxCodeBytes()));
    }
}
