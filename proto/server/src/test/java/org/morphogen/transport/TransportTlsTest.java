package org.morphogen.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.grpc.EchoServer;
import org.morphogen.server.grpc.GrpcServers;

final class TransportTlsTest {
    private static final byte[] DATA = {4, 5, 6};

    @TempDir
    private static Path folder;

    private static Authority authority;
    private static TlsSettings member;
    private static TlsSettings foreigner;
    private static TlsSettings onlyTrusting;
    private static EchoServer server;

    @BeforeAll
    static void start() throws Exception {
        authority = new Authority(folder, "authority");
        Authority other = new Authority(folder, "other");
        member = authority.issue("member", "127.0.0.1");
        TlsSettings issuedByOther = other.issue("foreigner", "127.0.0.1");
        foreigner = new TlsSettings(
                issuedByOther.certificate(), issuedByOther.privateKey(), Optional.of(authority.certificateFile()));
        onlyTrusting = trusting(authority.certificateFile());
        server = new EchoServer(authority.issue("server", "127.0.0.1"));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void aProcessOfThePartyMayCallEverything() {
        assertThat(server.isMember(member)).isTrue();
        assertThat(server.callPartyOnly(member, DATA)).isEqualTo(DATA);
    }

    @Test
    void aLightClientMayCallWhatIsOpen() {
        assertThat(server.isMember(onlyTrusting)).isFalse();
        assertThat(failure(FailureReason.NOT_ALLOWED, () -> server.callPartyOnly(onlyTrusting, DATA)))
                .hasMessageContaining(
                        "needs a certificate of this party with the role coordinator. No certificate was sent");
    }

    @Test
    void aCertificateOfAnotherAuthorityMakesNoPartyMember() {
        assertThat(server.isMember(foreigner)).isFalse();
        assertThat(failure(FailureReason.NOT_ALLOWED, () -> server.callPartyOnly(foreigner, DATA)))
                .hasMessageContaining("is not accepted here: it must be issued by a CA");
    }

    @Test
    void aCertificateOfAnAuthorityWithTheSameNameOpensNothing() throws Exception {
        Authority impostor = new Authority(Files.createDirectory(folder.resolve("impostor")), "authority");
        TlsSettings forged = impostor.issue("forged", "127.0.0.1");
        TlsSettings client =
                new TlsSettings(forged.certificate(), forged.privateKey(), Optional.of(authority.certificateFile()));

        assertThat(server.isMember(client)).isFalse();
        failure(FailureReason.NOT_ALLOWED, () -> server.callPartyOnly(client, DATA));
    }

    @Test
    void aClientDoesNotTalkToAServerThatItDoesNotTrust() {
        assertThat(failure(FailureReason.UNAVAILABLE, () -> server.callOpen(trusting(folder.resolve("other.pem")))))
                .hasMessageContaining("the CA of its certificate is not among those in " + folder.resolve("other.pem"));
    }

    @Test
    void saysThatACertificateHasExpired() throws Exception {
        TlsSettings expired =
                authority.issue("expired", "127.0.0.1", Instant.now().minus(1, ChronoUnit.DAYS));

        assertThat(failure(FailureReason.NOT_ALLOWED, () -> server.callPartyOnly(expired, DATA)))
                .hasMessageContaining("The certificate OU=coordinator,CN=expired expired at");
        try (EchoServer old = new EchoServer(expired)) {
            assertThat(failure(FailureReason.UNAVAILABLE, () -> old.callOpen(onlyTrusting)))
                    .hasMessageContaining("its certificate has expired")
                    .hasMessageContaining("renew it on that server");
        }
    }

    @Test
    void publicTrustSpeaksTlsAndDoesNotTrustAPrivateAuthority() {
        TlsSettings publicTrust = new TrustSettings(Optional.empty(), true, Optional.empty()).asTls();

        assertThat(failure(FailureReason.UNAVAILABLE, () -> server.callOpen(publicTrust)))
                .hasMessageContaining("the CA of its certificate is not known to Java");
        // With plain text, opening this channel would fail.
        GrpcChannels.channel(new Endpoint("192.0.2.1", 7000), publicTrust, Runnable::run)
                .shutdownNow();
    }

    @Test
    void aClientDoesNotTalkToAServerOfAnotherName() throws Exception {
        try (EchoServer misnamed = new EchoServer(authority.issue("misnamed", "127.0.0.2"))) {
            assertThat(failure(FailureReason.UNAVAILABLE, () -> misnamed.callOpen(onlyTrusting)))
                    .hasMessageContaining("its certificate is for another name or address");
        }
    }

    /** Morphogen's servers take any certificate in the handshake, but a proxy in front of them may not. */
    @Test
    void namesTheOwnCertificateThatAStrictServerRefuses() throws Exception {
        try (StrictServer strict = new StrictServer(authority, authority.issue("strict", "127.0.0.1"))) {
            assertThat(failure(FailureReason.UNAVAILABLE, () -> strict.call(foreigner)))
                    .hasMessageContaining("it does not accept the certificate of this process, "
                            + foreigner.certificate().orElseThrow());
        }
    }

    @Test
    void plainTextDoesNotReachAServerWithTls() {
        failure(FailureReason.UNAVAILABLE, () -> server.callOpen(TlsSettings.NONE));
    }

    @Test
    void aServerSaysWhoMayCommandIt() throws Exception {
        TlsSettings all = authority.issue("commanded-by-nobody", "127.0.0.1");
        assertThat(failure(
                        FailureReason.SETTINGS_INVALID,
                        () -> new EchoServer(new TlsSettings(all.certificate(), all.privateKey(), Optional.empty()))))
                .hasMessageContaining("tls.members: is missing");
    }

    @Test
    void aServerNeedsACertificate() {
        assertThat(failure(
                        FailureReason.SETTINGS_INVALID,
                        () -> GrpcServers.server(
                                new Endpoint("192.0.2.1", 7000), onlyTrusting, List.of(), List.of(), Runnable::run)))
                .hasMessageContaining("tls.certificate and tls.privateKey are needed");
    }

    @Test
    void namesTheFileThatIsNotThere() {
        Path missing = folder.resolve("missing.pem");

        assertThat(failure(FailureReason.SETTINGS_INVALID, () -> server.callOpen(trusting(missing))))
                .hasMessageContaining("tls.trusted")
                .hasMessageContaining("missing.pem");
    }

    @Test
    void refusesFilesThatAreNoCertificates() throws Exception {
        Path garbage = folder.resolve("garbage.pem");
        Files.writeString(garbage, "not a certificate");
        TlsSettings broken = new TlsSettings(
                Optional.of(garbage), member.privateKey(), Optional.empty(), member.trusted(), member.members(), false);

        failure(FailureReason.SETTINGS_INVALID, () -> server.callOpen(trusting(garbage)));
        failure(FailureReason.SETTINGS_INVALID, () -> server.callOpen(broken));
        failure(FailureReason.SETTINGS_INVALID, () -> new EchoServer(broken));
    }

    @Test
    void refusesAKeyThatIsNotTheCertificates() {
        TlsSettings mixed = new TlsSettings(
                member.certificate(),
                foreigner.privateKey(),
                Optional.empty(),
                member.trusted(),
                member.members(),
                false);

        assertThat(failure(FailureReason.SETTINGS_INVALID, () -> new EchoServer(mixed)))
                .hasMessageContaining("foreigner.key is not the key of")
                .hasMessageContaining("member.pem");
        failure(FailureReason.SETTINGS_INVALID, () -> server.callOpen(mixed));
    }

    private static TlsSettings trusting(Path certificates) {
        return new TlsSettings(Optional.empty(), Optional.empty(), Optional.of(certificates));
    }

    private static MorphogenException failure(FailureReason reason, ThrowingCallable call) {
        MorphogenException failure = catchThrowableOfType(MorphogenException.class, call);
        assertThat(failure).isNotNull();
        assertThat(failure.reason()).as(failure.toString()).isEqualTo(reason);
        return failure;
    }
}
