package org.morphogen.party.ingress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.BindException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.KeyStore.PrivateKeyEntry;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.server.web.WebPage;
import org.morphogen.transport.Authority;
import org.morphogen.transport.ChangedFiles;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.Identity;
import org.morphogen.transport.TlsContexts;
import org.morphogen.transport.TlsSettings;
import org.morphogen.transport.TrustedCas;

/** Tests the ingress with TLS: its certificates, ACME's challenge, and what keeps it from starting. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class IngressTlsTest {
    private static final String DOMAIN = "pir.a.example";

    @TempDir
    private Path folder;

    private final FakeParty party = new FakeParty(List.of());
    private Authority authority;
    private Path pem;
    private Endpoint port;
    private TlsSettings trust;
    private SSLContext trusting;

    @BeforeEach
    void openWithoutCertificate() throws Exception {
        authority = new Authority(folder, "authority");
        pem = folder.resolve("both.pem");
        port = party.open(party.settings(FakeProcess.ANY_PORT, Optional.of(pem), List.of()))
                .endpoint();
        trust = new TlsSettings(Optional.empty(), Optional.empty(), Optional.of(authority.certificateFile()));
        forgetSessions();
    }

    private void forgetSessions() throws Exception {
        trusting = SSLContext.getInstance("TLS");
        trusting.init(null, new TrustManager[] {new TrustedCas("trusted", trust.trusted())}, null);
    }

    @AfterEach
    void close() {
        party.close();
    }

    @Test
    void theFirstCertificateIsUsedAtOnce() throws Exception {
        assertThatThrownBy(() -> subject("TLSv1.3")).hasMessageContaining("unrecognized_name");
        Files.writeString(pem, "-----BEGIN CERTIFICATE-----\n");
        assertThatThrownBy(() -> subject("TLSv1.3")).hasMessageContaining("unrecognized_name");
        install("first");
        assertThat(subject("TLSv1.3")).contains("first");
    }

    /** The client offers to resume its session, with which it would go on seeing the first certificate. */
    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    @Tag("slow")
    void aCertificateIsReplacedDuringCalls(String version) throws Exception {
        install("first");
        var queries = party.queries(party.channel(port, trust));
        HttpClient browser = party.browser(HttpClient.newBuilder().sslContext(trusting));
        WebPage page = WebPage.open(browser, URI.create("wss://" + port + "/morphogen.v1.ClusterViewService/Get"));
        assertThat(page.next()).isEqualTo(FakeParty.STATED);
        FakeParty.assertAnswers(queries);
        assertThat(subject(version)).contains("first");

        install("second");
        ChangedFiles.readNow();

        assertThat(subject(version)).contains("second");
        FakeParty.assertAnswers(queries);
        FakeParty.assertCoordinatorAnswers(party.channel(port, trust));
        page.send(GetViewRequest.getDefaultInstance()).join();
        assertThat(page.next())
                .isEqualTo(ClusterView.newBuilder().setParty(1).build().toByteString());
    }

    @Test
    void aClientsCertificateGivesNoRole() throws Exception {
        install("first");
        assertThat(FakeParty.caller(party.channel(port, authority.issue("member", "127.0.0.1"))))
                .isEqualTo("127.0.0.1 []");
    }

    @ParameterizedTest
    @CsvSource({"HTTP_1_1, GET", "HTTP_2, GET", "HTTP_1_1, HEAD", "HTTP_2, HEAD"})
    void theFrontPageHasSafeHeaders(HttpClient.Version version, String method) throws Exception {
        install("first");
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + port + "/"))
                .version(version)
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> page =
                party.browser(HttpClient.newBuilder().sslContext(trusting)).send(request, BodyHandlers.ofString());

        assertThat(page.version()).isEqualTo(version);
        assertThat(page.body()).isEqualTo(method.equals("GET") ? FakeParty.PAGE : "");
        assertThat(page.headers().firstValue("x-content-type-options")).hasValue("nosniff");
        assertThat(page.headers().firstValue("content-security-policy").orElseThrow())
                .contains("default-src 'none'", "frame-ancestors 'none'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    @Tag("slow")
    void aChallengeIsShownOnlyToWhoeverAsksForIt(String version) throws Exception {
        for (String name : List.of("challenge-1", "challenge-2")) {
            Identity made = TlsContexts.identity(authority.issue(name, DOMAIN), () -> {})
                    .orElseThrow();
            party.challenges.put(DOMAIN, new PrivateKeyEntry(made.getPrivateKey(""), made.getCertificateChain("")));
            try (SSLSocket socket = connect(version, "PIR.a.example", "acme-tls/1")) {
                assertThat(socket.getApplicationProtocol()).isEqualTo("acme-tls/1");
                assertThat(socket.getSession().getPeerPrincipal().getName()).contains(name);
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
            }
        }
        install("first");
        assertThat(subject(version)).contains("first");
        // Java's client would send the name of its earlier session instead.
        forgetSessions();
        assertThatThrownBy(() -> connect(version, "other.example", "acme-tls/1"))
                .hasMessageContaining("unrecognized_name");
    }

    @Test
    void plainTextGetsNothing() throws Exception {
        install("first");
        assertThatThrownBy(() -> FakeParty.caller(party.channel(port, TlsSettings.NONE)))
                .isInstanceOf(StatusRuntimeException.class);
    }

    @Test
    void whatCannotWorkFailsWithItsRemedy() throws Exception {
        assertThatThrownBy(() -> party.open(party.settings(port, Optional.empty(), List.of())))
                .isInstanceOfSatisfying(
                        MorphogenException.class, e -> assertThat(e.reason()).isEqualTo(FailureReason.SETTINGS_INVALID))
                .hasMessageContainingAll("another program is using the port", "--listen")
                .hasCauseInstanceOf(IOException.class);
        assertThat(Ingress.cannotListen(new Endpoint("127.0.0.1", 443), new BindException("Permission denied")))
                .hasMessageContainingAll("CAP_NET_BIND_SERVICE", "--listen");
        assertThatThrownBy(() -> party.open(party.settings(new Endpoint("0.0.0.0", 0), Optional.empty(), List.of())))
                .hasMessageContaining("plain text may not leave the machine");
        Files.writeString(pem, "nothing");
        assertThatThrownBy(() -> party.open(party.settings(FakeProcess.ANY_PORT, Optional.of(pem), List.of())))
                .hasMessageContaining(pem + " has no certificate");
    }

    private void install(String name) throws Exception {
        TlsSettings made = authority.issue(name, "127.0.0.1");
        Path both = made.privateKey().orElseThrow();
        Files.writeString(both, Files.readString(made.certificate().orElseThrow()), StandardOpenOption.APPEND);
        Files.move(both, pem, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Fetches the front page, with which a session ticket would come, and returns whose certificate it saw. */
    private String subject(String version) throws IOException {
        try (SSLSocket socket = connect(version, DOMAIN, "http/1.1")) {
            socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().readAllBytes()).isNotEmpty();
            return socket.getSession().getPeerPrincipal().getName();
        }
    }

    private SSLSocket connect(String version, String name, String protocol) throws IOException {
        SSLSocket socket = (SSLSocket) trusting.getSocketFactory().createSocket(port.host(), port.port());
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setProtocols(new String[] {version});
        parameters.setServerNames(List.of(new SNIHostName(name)));
        parameters.setApplicationProtocols(new String[] {protocol});
        socket.setSSLParameters(parameters);
        socket.setSoTimeout(60_000);
        socket.startHandshake();
        return socket;
    }
}
