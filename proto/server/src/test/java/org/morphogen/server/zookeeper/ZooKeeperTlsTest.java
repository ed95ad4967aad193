package org.morphogen.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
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

    @TempDir
    private static Path folder;

    private static PemIdentity process;
    private static PemIdentity untrusted;
    private static PemIdentity ensemble;
    private static TlsZooKeeper server;

    @BeforeAll
    static void start() throws Exception {
        process = PemIdentity.make(folder, "process");
        untrusted = PemIdentity.make(folder, "untrusted");
        ensemble = PemIdentity.make(folder, "ensemble");
        server = new TlsZooKeeper(folder.resolve("data"), ensemble.keyStore(), process.certificate());
    }

    @AfterAll
    static void stop() {
        server.close();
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
                List.of(server.endpoint()),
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
                List.of(server.endpoint()), Duration.ofSeconds(2), Optional.empty(), Optional.empty()));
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
                List.of(server.endpoint()), Duration.ofSeconds(2), Optional.of(keyStore), Optional.of(trustStore));
    }
}
