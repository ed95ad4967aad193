package org.morphogen.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.server.NettyServerCnxnFactory;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.auth.ProviderRegistry;
import org.apache.zookeeper.server.auth.X509AuthenticationProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.Endpoint;

/** Tests against a ZooKeeper server that accepts only TLS, and only from one trusted client. */
final class ZooKeeperTlsTest {
    private static final Map<String, String> BEFORE = new HashMap<>();

    @TempDir
    private static Path folder;

    private static PemIdentity process;
    private static PemIdentity untrusted;
    private static PemIdentity ensemble;
    private static ServerCnxnFactory server;

    @BeforeAll
    static void start() throws Exception {
        process = PemIdentity.make(folder, "process");
        untrusted = PemIdentity.make(folder, "untrusted");
        ensemble = PemIdentity.make(folder, "ensemble");
        // ZooKeeper's server reads its key and trust stores only from these properties. The client under test must not
        // use them.
        property("zookeeper.serverCnxnFactory", NettyServerCnxnFactory.class.getName());
        property("zookeeper.ssl.keyStore.location", ensemble.keyStore().toString());
        property("zookeeper.ssl.keyStore.type", "PEM");
        property("zookeeper.ssl.trustStore.location", process.certificate().toString());
        property("zookeeper.ssl.trustStore.type", "PEM");
        property("zookeeper.authProvider.x509", X509AuthenticationProvider.class.getName());
        // ZooKeeper loads its auth providers once in a JVM, perhaps for an earlier test's server.
        ProviderRegistry.reset();
        Path data = Files.createDirectory(folder.resolve("data"));
        server = ServerCnxnFactory.createFactory();
        server.configure(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10, -1, true);
        server.startup(new ZooKeeperServer(data.toFile(), data.toFile(), 2000));
    }

    @AfterAll
    static void stop() {
        server.shutdown();
        BEFORE.forEach((name, value) -> {
            if (value.isEmpty()) {
                System.clearProperty(name);
            } else {
                System.setProperty(name, value);
            }
        });
        ProviderRegistry.reset();
    }

    @Test
    void aProcessWithTheRightStoresIsServed() throws Exception {
        try (CuratorFramework client = ZooKeeperConnection.open(rightSettings())) {
            client.create().orSetData().forPath("/served", new byte[] {7});

            assertThat(client.getData().forPath("/served")).containsExactly(7);
        }
    }

    @Test
    @Tag("slow")
    void aProcessThatTheServerDoesNotTrustIsNot() throws Exception {
        assertNotServed(settings(untrusted.keyStore(), ensemble.certificate()));
    }

    @Test
    @Tag("slow")
    void aServerThatTheProcessDoesNotTrustIsNotTalkedTo() throws Exception {
        assertNotServed(settings(process.keyStore(), untrusted.certificate()));
    }

    @Test
    @Tag("slow")
    void saysWhichFileIsWrong() {
        assertThat(problem(process.keyStore(), ensemble.certificate())).isEmpty();
        assertThat(problem(process.keyStore(), untrusted.certificate()))
                .hasValueSatisfying(text -> assertThat(text)
                        .contains("the CA of its certificate is not among those in")
                        .contains(untrusted.certificate().toString()));
        assertThat(problem(untrusted.keyStore(), ensemble.certificate()))
                .hasValueSatisfying(text -> assertThat(text)
                        .contains("it does not accept the certificate of this process, " + untrusted.keyStore()));
    }

    @Test
    void aTrialTellsWhetherTheSettingsFitTheServer() {
        ZooKeeperSettings right = rightSettings();
        Endpoint at = right.servers().getFirst();
        ZooKeeperSettings plain =
                new ZooKeeperSettings(right.servers(), Duration.ofSeconds(2), Optional.empty(), Optional.empty());

        assertThat(ZooKeeperTrial.of(right, 0, at).outcome()).isEqualTo(ZooKeeperTrial.Outcome.USABLE);
        assertThat(ZooKeeperTrial.of(plain, 0, at).finding()).startsWith("it speaks TLS");
        assertThat(ZooKeeperTrial.of(settings(process.keyStore(), untrusted.certificate()), 0, at)
                        .outcome())
                .isEqualTo(ZooKeeperTrial.Outcome.REFUSED);
    }

    /** A busy machine needs longer for its first handshake than the short session of the refused clients. */
    private static ZooKeeperSettings rightSettings() {
        return new ZooKeeperSettings(
                List.of(new Endpoint("localhost", server.getLocalPort())),
                Duration.ofSeconds(30),
                Optional.of(process.keyStore()),
                Optional.of(ensemble.certificate()));
    }

    private static Optional<String> problem(Path keyStore, Path trustStore) {
        ZooKeeperSettings settings = settings(keyStore, trustStore);
        return new ZooKeeperProbe(settings).problem(settings.servers().getFirst());
    }

    @Test
    @Tag("slow")
    void plainTextIsNotServed() throws Exception {
        assertNotServed(new ZooKeeperSettings(
                List.of(new Endpoint("localhost", server.getLocalPort())),
                Duration.ofSeconds(2),
                Optional.empty(),
                Optional.empty()));
    }

    @Test
    void filesThatAreNotThereAreNamed() {
        Path missing = folder.resolve("missing.pem");

        assertThat(refusal(settings(missing, ensemble.certificate()))).hasMessageContaining("keyStore: there is no");
        assertThat(refusal(settings(process.keyStore(), missing)))
                .hasMessageContaining("trustStore: there is no")
                .hasMessageContaining("missing.pem");
    }

    @Test
    void filesThatHoldSomethingElseAreNamed() throws Exception {
        Path garbage = Files.writeString(folder.resolve("garbage.pem"), "garbage");

        assertThat(refusal(settings(garbage, ensemble.certificate()))).hasMessageContaining("garbage.pem");
        assertThat(refusal(settings(process.keyStore(), garbage))).hasMessageContaining("garbage.pem");
        assertThat(refusal(settings(process.certificate(), ensemble.certificate())))
                .as("a certificate without its key")
                .hasMessageContaining("process.pem");
    }

    private static MorphogenException refusal(ZooKeeperSettings settings) {
        MorphogenException refusal = catchThrowableOfType(
                MorphogenException.class,
                () -> ZooKeeperConnection.open(settings).close());
        assertThat(refusal).isNotNull();
        assertThat(refusal.reason()).isEqualTo(FailureReason.SETTINGS_INVALID);
        return refusal;
    }

    private static void assertNotServed(ZooKeeperSettings settings) throws InterruptedException {
        try (CuratorFramework client = ZooKeeperConnection.open(settings)) {
            assertThat(client.blockUntilConnected(2, TimeUnit.SECONDS)).isFalse();
        }
    }

    private static ZooKeeperSettings settings(Path keyStore, Path trustStore) {
        return new ZooKeeperSettings(
                List.of(new Endpoint("localhost", server.getLocalPort())),
                Duration.ofSeconds(2),
                Optional.of(keyStore),
                Optional.of(trustStore));
    }

    private static void property(String name, String value) {
        BEFORE.put(name, System.getProperty(name, ""));
        System.setProperty(name, value);
    }
}
