package org.morphogen.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.OpenSsl;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.server.web.WebSocketServer;
import org.morphogen.server.web.WebSocketSettings;
import org.morphogen.settings.SettingsFile;
import org.morphogen.transport.Authority;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/** A resumed session would let a party link a client's connections. IngressTlsTest covers the ingress. */
class TlsSessionsTest {
    private static final Endpoint ANY_PORT = new Endpoint("127.0.0.1", 0);

    @TempDir
    private Path folder;

    private TlsSettings tls;

    @BeforeEach
    void issue() throws Exception {
        tls = new Authority(folder, "authority").issue("server", "127.0.0.1");
    }

    /** Only there can sessions be turned off. */
    @Test
    void serversUseBoringSsl() {
        assertThat(OpenSsl.versionString()).isEqualTo("BoringSSL");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aGrpcPortResumesNoSession(String version) throws Exception {
        try (EchoServer server = new EchoServer(tls)) {
            assertThat(fullHandshakes(server.endpoint(), version, "h2")).isEqualTo(3);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aWebSocketPortResumesNoSession(String version) throws Exception {
        Path clients = Files.writeString(
                folder.resolve("clients.yaml"),
                "{listen: '%s', certificate: '%s', privateKey: '%s'}"
                        .formatted(
                                ANY_PORT,
                                tls.certificate().orElseThrow(),
                                tls.privateKey().orElseThrow()));
        WebSocketServer server = WebSocketServer.open(
                new WebSocketSettings(ANY_PORT, Optional.empty(), List.of(), List.of()),
                Optional.of(SettingsFile.load(clients, ClientListenerSettings.class)),
                List.of(),
                0,
                List.of(),
                Runnable::run);
        try {
            assertThat(fullHandshakes(server.endpoint(), version, "http/1.1")).isEqualTo(3);
        } finally {
            server.close(Duration.ZERO);
        }
    }

    /** Connects three times with Java's client, which resumes whenever it can. */
    private static int fullHandshakes(Endpoint port, String version, String protocol) throws Exception {
        CountingTrust trust = new CountingTrust();
        SSLContext client = SSLContext.getInstance(version);
        client.init(null, new TrustManager[] {trust}, null);
        for (int i = 0; i < 3; i++) {
            try (SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket(port.host(), port.port())) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setApplicationProtocols(new String[] {protocol});
                socket.setSSLParameters(parameters);
                String request = protocol.equals("h2") ? "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" : "GET / HTTP/1.1\r\n\r\n";
                socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
                // A ticket comes before the first byte of the answer.
                assertThat(socket.getInputStream().read()).isNotNegative();
            }
        }
        return trust.certificates;
    }

    private static final class CountingTrust implements X509TrustManager {
        private int certificates;

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {
            certificates++;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
