package org.morphogen.client.internal.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.client.internal.view.ViewFollower.Timeouts;
import org.morphogen.client.party.FakeCoordinator;
import org.morphogen.client.party.FakeParty;
import org.morphogen.client.party.FakeSnapshot;
import org.morphogen.client.party.Layout;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.transport.PartyDialer;

final class ViewFollowerTest {
    private static final Duration NEVER = Duration.ofHours(1);
    private static final Duration SOON = Duration.ofMillis(300);

    private FakeParty party;
    private ClusterView view;

    @BeforeEach
    void start() {
        party = FakeParty.start(0, FakeSnapshot.of(97), new Layout(1, 1, 1));
        view = party.coordinators().getFirst().view();
        party.coordinators().forEach(coordinator -> coordinator.publish(version(18)));
    }

    @AfterEach
    void stop() {
        party.close();
    }

    @Test
    void followsVersionsThatBeganAgain() throws Exception {
        try (ViewFollower follower = follow(new Timeouts(SOON, NEVER, NEVER))) {
            for (FakeCoordinator coordinator : party.coordinators()) {
                coordinator.restart(version(1));
            }
            await().until(() -> follower.current().version() == 1);

            party.coordinators().forEach(coordinator -> coordinator.publish(version(2)));
            await().until(() -> follower.current().version() == 2);
        }
    }

    @Test
    void aCoordinatorThatLagsIsLeftForTheNext() throws Exception {
        FakeCoordinator lagging = party.coordinators().get(0);
        FakeCoordinator other = party.coordinators().get(1);
        try (ViewFollower follower = follow(new Timeouts(NEVER, NEVER, NEVER))) {
            await().until(() -> lagging.watchers() == 1);
            lagging.restart(version(17));
            await().until(() -> other.watchers() == 1);
            int before = lagging.watches();
            other.breakWatches();
            await().until(() -> lagging.watches() > before && other.watchers() == 1);

            assertThat(follower.current().version()).isEqualTo(18);
            other.publish(version(19));
            await().until(() -> follower.current().version() == 19);
        }
    }

    @Test
    void aViewOfAnotherClusterIsKeptForTheCaseThatTheOtherPartyAgreesWithIt() {
        FakeCoordinator other = party.coordinators().get(1);
        ClusterView elsewhere =
                version(5).toBuilder().setClusterId("c0".repeat(16)).build();
        other.publish(elsewhere);
        try (ViewFollower follower = follow(new Timeouts(NEVER, SOON, NEVER))) {
            await().until(() -> follower.candidates().size() == 2);
            assertThat(follower.current().version()).isEqualTo(18);

            follower.prefer(follower.candidates().getLast());

            assertThat(follower.current().cluster()).isEqualTo(elsewhere.getClusterId());
            other.publish(elsewhere.toBuilder().setVersion(6).build());
            await().until(() -> follower.current().version() == 6);
        }
    }

    @Test
    void theFirstViewOfAPartyThatWasSetUpAnewIsNoCandidateLater() throws Exception {
        ClusterView anew = version(1).toBuilder().setClusterId("c0".repeat(16)).build();
        try (ViewFollower follower = follow(new Timeouts(Duration.ZERO, NEVER, NEVER))) {
            for (FakeCoordinator coordinator : party.coordinators()) {
                coordinator.restart(anew);
            }
            await().until(() -> follower.current().version() == 1);
            party.coordinators()
                    .forEach(coordinator ->
                            coordinator.publish(anew.toBuilder().setVersion(2).build()));
            await().until(() -> follower.current().version() == 2);

            assertThat(follower.candidates()).containsExactly(follower.current());
        }
    }

    /** Nodes still answer for what the party served before. */
    @Test
    @Tag("slow")
    void aPartyThatLostItsRecordsAndServesNothingYetTakesNoViewAway() throws Exception {
        try (ViewFollower follower = follow(new Timeouts(Duration.ZERO, SOON, NEVER))) {
            for (FakeCoordinator coordinator : party.coordinators()) {
                coordinator.restart(version(0).toBuilder().clearServing().build());
            }
            List<Integer> before =
                    party.coordinators().stream().map(FakeCoordinator::watches).toList();
            await().until(() -> party.coordinators().get(0).watches() > before.get(0) + 1
                    && party.coordinators().get(1).watches() > before.get(1) + 1);

            assertThat(follower.current().version()).isEqualTo(18);
            assertThat(follower.current().serving()).isPresent();
            await().ignoreExceptions().until(() -> follower.asStated().serving().isEmpty());
        }
    }

    @Test
    void aCoordinatorThatHearsNothingNewIsNotWatchedForGood() {
        try (ViewFollower follower = follow(new Timeouts(NEVER, SOON, NEVER))) {
            await().until(() -> party.coordinators().get(0).watches() > 0);
            party.coordinators().get(1).publish(version(19));

            await().until(() -> follower.current().version() == 19);
        }
    }

    @Test
    void asksACoordinatorThatHasTooManyWatchers() {
        party.coordinators().forEach(FakeCoordinator::refuseWatches);
        try (ViewFollower follower = follow(new Timeouts(NEVER, NEVER, NEVER))) {
            party.coordinators().forEach(coordinator -> coordinator.publish(version(19)));

            await().until(() -> follower.current().version() == 19);
        }
    }

    private ViewFollower follow(Timeouts timeouts) {
        Coordinators coordinators = new Coordinators(
                0, party.endpoints(), PartyDialer.LOOPBACK, Executors.newVirtualThreadPerTaskExecutor());
        return ViewFollower.start(coordinators, ViewDecoder.decode(0, version(18)), timeouts);
    }

    private ClusterView version(long version) {
        return view.toBuilder().setVersion(version).build();
    }
}
