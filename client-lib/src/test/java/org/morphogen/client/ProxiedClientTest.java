package org.morphogen.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.client.party.FakeCoordinator;
import org.morphogen.client.party.FakeParty;
import org.morphogen.client.party.FakeState;
import org.morphogen.client.party.Layout;
import org.morphogen.client.party.TwoParties;
import org.morphogen.fixture.FakeSocksProxy;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyDialer;
import org.morphogen.transport.SocksProxy;
import org.morphogen.transport.TrustSettings;

final class ProxiedClientTest {
    private static final FakeState STATE = FakeState.of(51);
    private static final Endpoint NOBODY = new Endpoint("127.0.0.1", 1);

    @Test
    void eachPartyGetsOtherCredentialsFromEachClient() throws IOException {
        try (TwoParties parties = TwoParties.start(STATE.snapshot(), new Layout(1, 1, 1));
                FakeSocksProxy socks = new FakeSocksProxy()) {
            ClientSettings settings = ClientSettings.of(onion("zero", parties.party0()), onion("one", parties.party1()))
                    .withProxy(socks.proxy());
            for (int i = 0; i < 2; i++) {
                try (MorphogenClient client = MorphogenClient.connect(settings)) {
                    assertThat(client.account(STATE.smallContract()).proof()).isNotEmpty();
                    assertThat(client.proxyWarning()).isEmpty();
                }
            }
            Set<String> ofParty0 = credentials(socks, "zero.onion");
            Set<String> ofParty1 = credentials(socks, "one.onion");
            assertThat(ofParty0).hasSize(2).doesNotContainAnyElementsOf(ofParty1);
            assertThat(ofParty1).hasSize(2);
            // The nodes, which the views name by address.
            assertThat(credentials(socks, "127.0.0.1"))
                    .hasSize(4)
                    .containsAll(ofParty0)
                    .containsAll(ofParty1);
        }
    }

    @Test
    void aMissingProxyIsNamedAndNothingIsSentWithoutIt() {
        try (TwoParties parties = TwoParties.start(STATE.snapshot(), new Layout(1, 1, 1))) {
            assertThatThrownBy(() -> readView(
                            new SocksProxy(NOBODY), parties.party0().endpoints().getFirst()))
                    .isInstanceOf(StatusRuntimeException.class)
                    .hasMessageContaining("UNAVAILABLE: the proxy socks5h://127.0.0.1:1 cannot be reached");
            assertThatThrownBy(() -> MorphogenClient.connect(parties.settings().withProxy(new SocksProxy(NOBODY))))
                    .hasMessageStartingWith("The proxy socks5h://127.0.0.1:1 cannot be reached");
        }
    }

    /** Most of these lookups are beyond the allowance of connections. */
    @Test
    void aProxyThatStopsIsNamedByEveryLookup() throws IOException {
        try (TwoParties parties = TwoParties.start(STATE.snapshot(), new Layout(1, 1, 1));
                FakeSocksProxy socks = new FakeSocksProxy();
                MorphogenClient client =
                        MorphogenClient.connect(parties.settings().withProxy(socks.proxy()))) {
            awaitWatches(parties, client);

            socks.stop();
            await().until(() -> client.unreachableParties().size() == 2);

            for (int i = 0; i < 8; i++) {
                assertThatThrownBy(() -> client.account(STATE.smallContract()))
                        .hasMessageContaining("the proxy " + socks.proxy() + " cannot be reached");
            }
        }
    }

    @Test
    void anotherProgramAtTheProxysPortIsNamed() {
        try (TwoParties parties = TwoParties.start(STATE.snapshot(), new Layout(1, 1, 1))) {
            SocksProxy wrong = new SocksProxy(parties.party0().endpoints().getFirst());
            assertThatThrownBy(() -> MorphogenClient.connect(parties.settings().withProxy(wrong)))
                    .hasMessageContaining("does not speak SOCKS5");
        }
    }

    /** Each shard has one replica, so the lookup fails unless its query is sent again over a new connection. */
    @Test
    @Tag("long")
    void aLookupSurvivesASilentChangeOfNetwork() throws IOException {
        try (TwoParties parties = TwoParties.start(STATE.snapshot(), new Layout(1, 1, 1));
                FakeSocksProxy socks = new FakeSocksProxy();
                MorphogenClient client =
                        MorphogenClient.connect(parties.settings().withProxy(socks.proxy()))) {
            BigInteger balance = client.account(STATE.smallContract()).balance();
            awaitWatches(parties, client);

            socks.silence();

            assertThat(client.account(STATE.smallContract()).balance()).isEqualTo(balance);
        }
    }

    @Test
    void aProxyThatDeclinesCredentialsIsWarnedOf() throws IOException {
        try (TwoParties parties = TwoParties.start(STATE.snapshot(), new Layout(1, 1, 1));
                FakeSocksProxy socks = new FakeSocksProxy()) {
            socks.declineCredentials();
            try (MorphogenClient client =
                    MorphogenClient.connect(parties.settings().withProxy(socks.proxy()))) {
                assertThat(client.proxyWarning().orElseThrow()).contains("PreferSOCKSNoAuth");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"2, exit policy", "4, unreachable. Try again", "6, timed out. Try again", "240, no such onion service"})
    void aPeerThatTheProxyDoesNotReachIsToldApart(int reply, String meaning) throws IOException {
        try (FakeSocksProxy socks = new FakeSocksProxy()) {
            socks.refuseWith(reply);
            assertThatThrownBy(() -> readView(socks.proxy(), new Endpoint("gone.onion", NOBODY.port())))
                    .hasMessageContaining("UNAVAILABLE: the proxy " + socks.proxy() + " did not connect to it")
                    .hasMessageContaining(meaning);
        }
    }

    private static void awaitWatches(TwoParties parties, MorphogenClient client) {
        for (FakeParty party : parties.both()) {
            // The client follows a later coordinator if the first one was slow to answer.
            for (FakeCoordinator coordinator : party.coordinators()) {
                coordinator.publish(coordinator.view().toBuilder().setChainId(5).build());
            }
        }
        // Only a watch that has begun brings that view.
        await().until(() -> client.statedChainIds().stream().allMatch(OptionalLong.of(5)::equals));
    }

    private static void readView(SocksProxy proxy, Endpoint coordinator) {
        ManagedChannel channel = PartyDialer.isolated(TrustSettings.NONE, Optional.of(proxy))
                .channel(coordinator, Thread::startVirtualThread);
        try {
            var _ = ClusterViewServiceGrpc.newBlockingStub(channel).get(GetViewRequest.getDefaultInstance());
        } finally {
            channel.shutdownNow();
        }
    }

    private static PartySettings onion(String name, FakeParty party) {
        return PartySettings.onLoopback(List.of(
                new Endpoint(name + ".onion", party.endpoints().getFirst().port())));
    }

    private static Set<String> credentials(FakeSocksProxy socks, String host) {
        return socks.tunnels().stream()
                .filter(tunnel -> tunnel.to().host().equals(host))
                .map(FakeSocksProxy.Tunnel::credentials)
                .collect(Collectors.toSet());
    }
}
