package org.morphogen.coordinator.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.morphogen.failure.FailureReason;
import org.morphogen.server.grpc.ClientListenerSettings;
import org.morphogen.server.listener.ListenerSettings;
import org.morphogen.server.web.WebSocketSettings;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;
import org.morphogen.transport.TrustSettings;

class ClientCallsTest {
    private record OpenParty(
            int party,
            Endpoint listen,
            TlsSettings tls,
            Optional<ClientListenerSettings> clients,
            Optional<WebSocketSettings> web)
            implements ListenerSettings {}

    @Test
    void aRefusalIsNoOutageIfTheOtherPartyHasGivenNoToken() {
        assertThat(excuse(1, Optional.empty())).contains("it wants a token in 'otherParty.tls.token'");
    }

    @Test
    void aRefusedTokenIsAnOutage() {
        assertThat(excuse(1, Optional.of("revoked"))).isEmpty();
    }

    @Test
    void aRefusalByAPartyThatAsksForNoTokenIsAnOutage() {
        assertThat(excuse(0, Optional.empty())).isEmpty();
    }

    private static Optional<String> excuse(int party, Optional<String> tokenOfOther) {
        ListenerSettings own =
                new OpenParty(0, Endpoint.parse("127.0.0.1:1"), TlsSettings.NONE, Optional.empty(), Optional.empty());
        try (ClientCalls calls =
                new ClientCalls(own, ProbeSettings.NONE, new TrustSettings(Optional.empty(), false, tokenOfOther))) {
            return calls.excuse(
                    new ClientAddress(party, ClientAddress.Kind.NODE, "a", "127.0.0.1:2", false),
                    FailureReason.NOT_ALLOWED.because("No."));
        }
    }
}
