package org.morphogen.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.morphogen.client.lookup.Absent;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.party.FakeCoordinator;
import org.morphogen.client.party.FakeSnapshot;
import org.morphogen.client.party.Layout;
import org.morphogen.client.party.TwoParties;
import org.morphogen.transport.Endpoint;

/** A client knows one coordinator of party 0, and has run before. */
final class RememberedHostsTest {
    private final TwoParties parties = TwoParties.start(FakeSnapshot.of(21), Layout.TWO_BY_TWO);
    private final FakeCoordinator first = parties.party0().coordinators().get(0);
    private final FakeCoordinator second = parties.party0().coordinators().get(1);
    private final List<String> list =
            parties.party0().endpoints().stream().map(Endpoint::toString).toList();
    private final Map<String, List<Endpoint>> kept = new ConcurrentHashMap<>();

    @AfterEach
    void stop() {
        parties.close();
    }

    @Test
    void aStoredHostIsUsedOnceTheConfiguredOneHasFailedAndNotBefore() {
        stateByBoth();
        run();
        // From now on, only the memory names the second.
        parties.party0().change(view -> view.clearCoordinators());
        int before = second.calls().size();
        run();
        assertThat(second.calls()).hasSize(before);

        first.close();
        run();
        assertThat(second.calls()).hasSizeGreaterThan(before);
    }

    @Test
    void aHostThatServesNothingAnyMoreHasFailed() {
        stateByBoth();
        run();
        first.publish(
                first.view().toBuilder().clearServing().clearCoordinators().build());
        run();
        assertThat(second.calls()).isNotEmpty();
    }

    @Test
    void onlyAListThatBothPartiesStateIsStored() {
        parties.party1().change(view -> view.addAllOtherCoordinators(list));
        run();
        parties.party1().change(view -> view.clearOtherCoordinators());
        parties.party0().change(view -> view.addAllCoordinators(list));
        try (MorphogenClient client = connect()) {
            assertThat(kept).isEmpty();

            parties.party1().change(view -> view.addAllOtherCoordinators(list));
            await().until(() -> !client.blocks().isEmpty() && !kept.isEmpty());
        }
        assertThat(List.copyOf(kept.values()).getFirst())
                .containsExactlyInAnyOrderElementsOf(parties.party0().endpoints());
    }

    private void stateByBoth() {
        parties.party0().change(view -> view.addAllCoordinators(list));
        parties.party1().change(view -> view.addAllOtherCoordinators(list));
    }

    private void run() {
        try (MorphogenClient client = connect()) {
            assertThat(client.lookup("accounts", Address.of(new byte[20]))).isInstanceOf(Absent.class);
        }
    }

    private MorphogenClient connect() {
        ClientSettings named =
                ClientSettings.named(parties.party1().endpoints().getFirst().toString(), list.getFirst());
        // A host that is late has failed, which a busy machine must not decide.
        ClientSettings patient = new ClientSettings(
                named.party0(),
                named.party1(),
                Duration.ofMinutes(10),
                named.lookupDeadline(),
                named.maxAttempts(),
                named.maxKeysPerMessage(),
                named.roundPause(),
                named.maxCodeBytes());
        return MorphogenClient.connectInAnyOrderRemembering(patient, new HostMemory() {
            @Override
            public List<Endpoint> recall(String key) {
                return kept.getOrDefault(key, List.of());
            }

            @Override
            public void keep(String key, List<Endpoint> hosts) {
                kept.put(key, hosts);
            }
        });
    }
}
