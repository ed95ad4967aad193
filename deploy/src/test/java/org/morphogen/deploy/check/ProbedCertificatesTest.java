package org.morphogen.deploy.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.coordinator.cluster.otherparty.OtherPartySettings;
import org.morphogen.coordinator.health.probe.CertificateWatch;
import org.morphogen.coordinator.health.probe.ClientAddress;
import org.morphogen.coordinator.health.probe.ClientCalls;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.PartyWarning;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyDialer;

/** What a coordinator's probes make of the certificates at real ports, by gRPC and by WebSocket. */
@SuppressWarnings("NullAway.Init")
@Tag("slow")
class ProbedCertificatesTest {
    private static final String HOST = "127.0.0.1";
    /** Without {@code probe.tls} and {@code clients}, this CA takes the place of the public ones. */
    private static final String DEFAULT_TRUST = "tls: {trusted: known/authority.pem}";

    @TempDir
    private Path folder;

    private Instant now = Instant.now();

    @Test
    void anUnknownCaIsAWarningAtFirstAndAnOutageOnceThePartyWasTrusted() throws Exception {
        try (ViewServer known = new ViewServer(folder, "known", HOST);
                ViewServer unknown = new ViewServer(folder, "unknown", HOST)) {
            ClientCalls calls = calls(0, DEFAULT_TRUST);
            assertThat(excuse(calls, address(unknown, false))).isPresent();
            assertThat(calls.takeWarnings())
                    .extracting(PartyWarning::getKind)
                    .containsExactly(PartyWarning.Kind.CERTIFICATE_UNTRUSTED);

            calls.readView(address(known, false));

            assertThat(excuse(calls, address(unknown, false))).isEmpty();
            assertThat(calls.takeWarnings()).isEmpty();
            assertThat(excuse(calls(0, DEFAULT_TRUST), address(unknown, false)))
                    .as("after a restart")
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProxysCertificateIsWatchedUntilItIsRenewed(boolean isWeb) throws Exception {
        try (ViewServer proxy = new ViewServer(folder, "known", HOST)) {
            ClientCalls calls = behind(proxy.endpoint(isWeb));
            calls.readView(address(proxy, isWeb));
            assertThat(calls.takeWarnings()).isEmpty();

            now = now.plus(Duration.ofDays(390));
            calls.readView(address(proxy, isWeb));
            calls.readView(address(proxy, isWeb));

            assertThat(calls.takeWarnings())
                    .extracting(PartyWarning::getKind)
                    .containsExactly(PartyWarning.Kind.CERTIFICATE_EXPIRING);
            assertThat(calls.takeWarnings()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, known, a.test", "true, known, a.test", "false, other, 127.0.0.1", "true, other, 127.0.0.1"})
    void aProxysWrongCertificateIsAnOutageAtOnce(boolean isWeb, String ca, String host) throws Exception {
        ViewServer.issue(folder, "known", host);
        try (ViewServer proxy = new ViewServer(folder, ca, host)) {
            assertThat(excuse(behind(proxy.endpoint(isWeb)), address(proxy, isWeb)))
                    .isEmpty();
        }
    }

    @Test
    void theOtherPartysCertificateIsWatchedToo() throws Exception {
        try (ViewServer other = new ViewServer(folder, "known", HOST)) {
            ClientCalls calls = calls(
                    1,
                    "otherParty: {coordinators: ['%s'], tls: {trusted: known/authority.pem}}"
                            .formatted(other.endpoint(false)));
            now = now.plus(Duration.ofDays(390));

            calls.readView(address(other, false));

            assertThat(calls.takeWarnings())
                    .extracting(PartyWarning::getAdvice)
                    .containsExactly("Tell the operator of party 0.");
        }
    }

    private static Optional<String> excuse(ClientCalls calls, ClientAddress address) {
        MorphogenException failure = catchThrowableOfType(MorphogenException.class, () -> calls.readView(address));
        assertThat(failure).hasMessageContaining("its certificate");
        return calls.excuse(address, failure);
    }

    private static ClientAddress address(ViewServer server, boolean isWeb) {
        return new ClientAddress(
                0, ClientAddress.Kind.COORDINATOR, "c", server.endpoint(isWeb).toString(), isWeb);
    }

    private ClientCalls behind(Endpoint proxy) throws IOException {
        return calls(0, """
                clients: {listen: "127.0.0.1:0", advertise: "%1$s", proxies: [127.0.0.1]}
                web: {listen: "127.0.0.1:0", advertise: "%1$s", proxies: [127.0.0.1]}
                probe: {tls: {trusted: known/authority.pem}}
                """.formatted(proxy));
    }

    private ClientCalls calls(int party, String lines) throws IOException {
        CoordinatorSettings settings = ViewServer.settings(folder, party, lines);
        return new ClientCalls(
                settings,
                settings.probe(),
                settings.otherParty().map(OtherPartySettings::newDialer).orElse(PartyDialer.LOOPBACK),
                new CertificateWatch(party, folder, () -> now));
    }
}
