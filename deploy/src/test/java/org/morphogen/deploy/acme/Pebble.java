package org.morphogen.deploy.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.morphogen.deploy.cluster.FreePorts;
import org.morphogen.fixture.Waits;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PemFiles;
import org.morphogen.transport.TrustedCas;

/** The ACME authority Pebble, with a DNS server of its own that knows only the names given to {@link #resolve}. */
public final class Pebble implements AutoCloseable {
    private final FreePorts ports = new FreePorts();
    private final Endpoint dns = ports.next();
    private final Endpoint dnsControl = ports.next();
    private final List<Process> processes = new ArrayList<>();
    private final Path folder;
    private final Endpoint acme;
    private final Endpoint control;

    private Pebble(Path folder, String address) {
        this.folder = folder;
        this.acme = new Endpoint(address, ports.next().port());
        this.control = new Endpoint(address, ports.next().port());
    }

    /**
     * Starts it, or skips the test if it is not installed.
     *
     * @param address where it listens: loopback, or an address in a closed network
     * @param validationPort what it takes for a domain's port 443
     * @param lifetime of the certificates that it issues
     */
    public static Pebble start(Path folder, String address, int validationPort, Duration lifetime) throws Exception {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":")).anyMatch(at -> Files.isExecutable(Path.of(at, "pebble"))),
                "needs the package pebble");
        Pebble pebble = new Pebble(Files.createDirectories(folder), address);
        try {
            pebble.startDns();
            pebble.startAuthority(validationPort, lifetime);
            return pebble;
        } catch (Exception e) {
            pebble.close();
            throw e;
        }
    }

    private void startDns() throws IOException {
        launch(
                List.of(dns, dnsControl),
                "pebble-challtestsrv",
                "-dns01=" + dns,
                "-management=" + dnsControl,
                "-defaultIPv4=",
                "-defaultIPv6=",
                "-http01=",
                "-https01=",
                "-tlsalpn01=");
    }

    private void startAuthority(int validationPort, Duration lifetime) throws Exception {
        SelfSigned.make(acme.host(), Instant.now().minusSeconds(60), Duration.ofDays(365))
                .write(directoryCa());
        Map<String, Object> settings = Map.of(
                "listenAddress", acme.toString(),
                "managementListenAddress", control.toString(),
                "certificate", directoryCa().toString(),
                "privateKey", directoryCa().toString(),
                "tlsPort", validationPort,
                "certificateValidityPeriod", lifetime.toSeconds());
        Path file = folder.resolve("pebble.json");
        new ObjectMapper().writeValue(file.toFile(), Map.of("pebble", settings));
        launch(List.of(acme, control), "pebble", "-config=" + file, "-dnsserver=" + dns);
        Files.writeString(root(), send(HttpRequest.newBuilder(URI.create("https://" + control + "/roots/0"))));
    }

    private void launch(List<Endpoint> listening, String... command) throws IOException {
        Path log = folder.resolve(command[0] + ".log");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        // By default Pebble sleeps, rejects nonces and reuses authorizations at random.
        builder.environment()
                .putAll(Map.of("PEBBLE_VA_NOSLEEP", "1", "PEBBLE_WFE_NONCEREJECT", "0", "PEBBLE_AUTHZREUSE", "0"));
        Process process = builder.start();
        processes.add(process);
        for (Endpoint endpoint : listening) {
            await().atMost(Waits.TIMEOUT)
                    .pollInterval(Duration.ofMillis(20))
                    .failFast("it has ended; see " + log, () -> !process.isAlive())
                    .ignoreException(ConnectException.class)
                    .untilAsserted(() -> new Socket(endpoint.host(), endpoint.port()).close());
        }
    }

    /** Gives a name an A record. */
    public void resolve(String name, String address) throws Exception {
        String record = "{\"host\":\"%s\",\"addresses\":[\"%s\"]}".formatted(name, address);
        var _ = send(HttpRequest.newBuilder(URI.create("http://" + dnsControl + "/add-a"))
                .POST(HttpRequest.BodyPublishers.ofString(record)));
    }

    private String send(HttpRequest.Builder request) throws Exception {
        try (HttpClient http =
                HttpClient.newBuilder().sslContext(trusting(directoryCa())).build()) {
            HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return response.body();
        }
    }

    static SSLContext trusting(Path ca, KeyManager... identity) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(identity, new TrustManager[] {new TrustedCas("ca", Optional.of(ca))}, null);
        return context;
    }

    /** Returns the value for --acme-directory. */
    public URI directory() {
        return URI.create("https://" + acme + "/dir");
    }

    /** Returns the value for --acme-trusted. */
    public Path directoryCa() {
        return folder.resolve("directory.pem");
    }

    /** Returns the PEM file with the root of the certificates that it issues. */
    public Path root() {
        return folder.resolve("root.pem");
    }

    /** Returns the JVM options that make {@link #root} Java's only public CA. */
    public String javaOptions() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("root", PemFiles.certificates("root", root()).getFirst());
        Path file = folder.resolve("root.p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, "public".toCharArray());
        }
        return "-Djavax.net.ssl.trustStore=" + file + " -Djavax.net.ssl.trustStorePassword=public";
    }

    /** Returns the base64 SHA-256 of the intermediate's public key, by which Chromium can be told to trust it. */
    public String intermediatePin() throws Exception {
        String pem = send(HttpRequest.newBuilder(URI.create("https://" + control + "/intermediates/0")));
        Path file = Files.writeString(folder.resolve("intermediate.pem"), pem);
        PublicKey key = PemFiles.certificates("intermediate", file).getFirst().getPublicKey();
        return Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()));
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        ports.close();
    }
}
