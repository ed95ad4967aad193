package org.morphogen.client;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.morphogen.client.consensus.BeaconChain;
import org.morphogen.client.consensus.LightClient;
import org.morphogen.client.consensus.LightClientSettings;
import org.morphogen.client.proof.ExecutionClientHeaders;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.transport.SocksProxy;
import org.morphogen.transport.http.DirectHttp;

/** No test here connects to anything. */
final class ProxyBypassTest {
    private static final ClientSettings LOCAL = ClientSettings.named("127.0.0.1:1", "127.0.0.1:2");
    private static final ClientSettings PROXIED = LOCAL.withProxy(SocksProxy.parse("socks5h://127.0.0.1:1"));
    private static final URI REMOTE = URI.create("https://node.invalid");
    private static final URI OWN = URI.create("http://[::1]:1");
    private static final Duration WAIT = Duration.ofSeconds(1);

    @Test
    void aClientWithAProxyRefusesASourceThatConnectsDirectly() {
        try (ExecutionClientHeaders node = new ExecutionClientHeaders(REMOTE, WAIT);
                LightClient light = LightClient.withoutPolling(consensus(OWN, REMOTE))) {
            for (HeaderSource source : List.<HeaderSource>of(node, light)) {
                assertThatThrownBy(
                                () -> MorphogenClient.connect(PROXIED, source).close())
                        .hasMessageContaining("the source of headers would connect without it");
                accepts(LOCAL, source);
            }
        }
    }

    @Test
    void aSourceOnLoopbackOrWithATransportOfTheUsersIsAccepted() {
        try (ExecutionClientHeaders own = new ExecutionClientHeaders(OWN, WAIT);
                ExecutionClientHeaders chosen =
                        new ExecutionClientHeaders(REMOTE, WAIT, () -> new DirectHttp(WAIT), WAIT);
                LightClient ownLight = LightClient.withoutPolling(consensus(OWN));
                LightClient chosenLight =
                        LightClient.withoutPolling(consensus(REMOTE).withTransport(() -> new DirectHttp(WAIT), WAIT))) {
            List.<HeaderSource>of(own, chosen, ownLight, chosenLight).forEach(source -> accepts(PROXIED, source));
        }
    }

    @Test
    void javasOwnProxyIsRefusedWhereItWouldBeBypassed() {
        ClientSettings remote = ClientSettings.named("a.invalid", "b.invalid");

        assertThatThrownBy(() -> ProxyBypass.refuse(remote, Optional.empty(), "127.0.0.1"))
                .hasMessageContaining("socksProxyHost");
        ProxyBypass.refuse(remote, Optional.empty(), "");
        ProxyBypass.refuse(remote.withProxy(PROXIED.proxy().orElseThrow()), Optional.empty(), "127.0.0.1");
        ProxyBypass.refuse(LOCAL, Optional.empty(), "127.0.0.1");
    }

    private static void accepts(ClientSettings settings, HeaderSource source) {
        assertThatCode(() -> ProxyBypass.refuse(settings, Optional.of(source), ""))
                .doesNotThrowAnyException();
    }

    private static LightClientSettings consensus(URI... urls) {
        return LightClientSettings.of(List.of(urls), BeaconChain.of(1));
    }
}
