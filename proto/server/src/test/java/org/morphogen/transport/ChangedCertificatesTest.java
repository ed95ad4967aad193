package org.morphogen.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.PrivateKey;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.NodeControlServiceGrpc;
import org.morphogen.protocol.v1.ReadRowsRequest;
import org.morphogen.server.grpc.EchoServer;

/** Certificates, keys and authorities are replaced while a server answers. */
final class ChangedCertificatesTest {
    private static final byte[] DATA = {1, 2, 3};
    private static final String ADDRESS = "127.0.0.1";

    @TempDir
    private Path folder;

    private Authority authority;
    private TlsSettings server;
    private TlsSettings client;

    @BeforeEach
    void issue() throws Exception {
        authority = new Authority(folder, "authority");
        server = authority.issue("server", ADDRESS);
        client = authority.issue("client", ADDRESS);
    }

    @Test
    void newConnectionsGetTheNewCertificate() throws Exception {
        try (EchoServer running = new EchoServer(server)) {
            assertThat(running.isMember(client)).isTrue();
            // A certificate for another address shows that the server uses it.
            replace(server, authority.issue("elsewhere", "127.0.0.9"));
            assertThatThrownBy(() -> running.callOpen(client)).hasMessageContaining("for another name or address");
            replace(server, authority.issue("back", ADDRESS));
            assertThat(running.callPartyOnly(client, DATA)).isEqualTo(DATA);
        }
    }

    @Test
    void aHandshakeKeepsTheKeyOfItsCertificate() throws Exception {
        Identity identity = TlsContexts.identity(server, () -> {}).orElseThrow();
        SSLEngine handshake = SSLContext.getDefault().createSSLEngine();
        String alias = identity.chooseEngineServerAlias("EC", null, handshake);
        PrivateKey key = identity.getPrivateKey(alias);

        replace(server, authority.issue("next", ADDRESS));

        assertThat(identity.getPrivateKey(alias)).isEqualTo(key);
        assertThat(identity.getPrivateKey(identity.chooseEngineServerAlias("EC", null, handshake)))
                .isNotEqualTo(key);
    }

    @Test
    void aBrokenFileChangesNothing() throws Exception {
        Path members = Files.copy(authority.certificateFile(), folder.resolve("members.pem"));
        TlsSettings obeying = new TlsSettings(
                server.certificate(),
                server.privateKey(),
                Optional.empty(),
                server.trusted(),
                Optional.of(members),
                false);
        try (EchoServer running = new EchoServer(obeying)) {
            Files.writeString(certificate(server), "-----BEGIN CERTIFICATE-----\nbroken\n-----END CERTIFICATE-----\n");
            Files.write(members, new byte[0]);
            ReloadingFiles.checkAll();
            ReloadingFiles.checkAll();
            assertThat(running.callPartyOnly(client, DATA)).isEqualTo(DATA);
            replace(server, authority.issue("elsewhere", "127.0.0.9"));
            assertThatThrownBy(() -> running.callOpen(client)).hasMessageContaining("for another name or address");
        }
    }

    @Test
    void aCertificateWithoutItsKeyWaitsForIt() throws Exception {
        try (EchoServer running = new EchoServer(server)) {
            TlsSettings next = authority.issue("elsewhere", "127.0.0.9");
            move(certificate(next), certificate(server));
            ReloadingFiles.checkAll();
            assertThat(running.callPartyOnly(client, DATA)).isEqualTo(DATA);
            move(key(next), key(server));
            ReloadingFiles.checkAll();
            assertThatThrownBy(() -> running.callOpen(client)).hasMessageContaining("for another name or address");
        }
    }

    @Test
    void anOpenConnectionLosesTheRightToCommand() throws Exception {
        Path members = Files.copy(authority.certificateFile(), folder.resolve("members.pem"));
        TlsSettings obeying = new TlsSettings(
                server.certificate(),
                server.privateKey(),
                Optional.empty(),
                server.trusted(),
                Optional.of(members),
                false);
        try (EchoServer running = new EchoServer(obeying)) {
            ManagedChannel open = GrpcChannels.channel(running.endpoint(), client, Runnable::run);
            try {
                var calls = NodeControlServiceGrpc.newBlockingStub(open);
                assertThat(calls.readRows(ReadRowsRequest.getDefaultInstance()).getWaysCount())
                        .isEqualTo(1);
                Authority next = new Authority(folder, "next");
                move(next.certificateFile(), members);
                ReloadingFiles.checkAll();
                assertThatThrownBy(() -> calls.readRows(ReadRowsRequest.getDefaultInstance()))
                        .hasMessageContaining("is not accepted here");
            } finally {
                open.shutdownNow();
            }
        }
    }

    /** Else a coordinator would go on with a certificate that ends, and its nodes would refuse it then. */
    @Test
    void anOpenChannelTakesTheNewCertificate() throws Exception {
        Authority next = new Authority(folder, "next");
        Path members = Files.writeString(
                folder.resolve("members.pem"),
                Files.readString(authority.certificateFile()) + Files.readString(next.certificateFile()));
        TlsSettings obeying = new TlsSettings(
                server.certificate(),
                server.privateKey(),
                Optional.empty(),
                server.trusted(),
                Optional.of(members),
                false);
        try (EchoServer running = new EchoServer(obeying)) {
            ManagedChannel open = GrpcChannels.channel(running.endpoint(), client, Runnable::run);
            try {
                var calls = NodeControlServiceGrpc.newBlockingStub(open);
                assertThat(calls.readRows(ReadRowsRequest.getDefaultInstance()).getWaysCount())
                        .isEqualTo(1);
                replace(client, next.issue("renewed", ADDRESS));
                move(next.certificateFile(), members);
                ReloadingFiles.checkAll();
                assertThat(calls.readRows(ReadRowsRequest.getDefaultInstance()).getWaysCount())
                        .isEqualTo(1);
            } finally {
                open.shutdownNow();
            }
        }
    }

    /** Else a setting that asks for certificates would let everybody on the machine command the process. */
    @Test
    void membersNeedACertificateOfTheServer() {
        assertThatThrownBy(() -> new TlsSettings(
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        server.members(),
                        false))
                .hasMessageContaining("members: needs certificate and privateKey too");
    }

    @Test
    void aLongChainOfCertificatesIsRefused() throws Exception {
        String one = Files.readString(certificate(client));
        Path many = Files.writeString(folder.resolve("many.pem"), one.repeat(60));
        TlsSettings greedy = new TlsSettings(Optional.of(many), client.privateKey(), client.trusted());
        try (EchoServer running = new EchoServer(server)) {
            assertThatThrownBy(() -> running.callOpen(greedy)).isInstanceOf(MorphogenException.class);
            assertThat(running.isMember(client)).isTrue();
        }
    }

    @Test
    void theEndOfEachCertificateIsKnown() throws Exception {
        Instant end = Instant.now().plus(3, ChronoUnit.DAYS).truncatedTo(ChronoUnit.SECONDS);
        TlsSettings soon = authority.issue("soon", ADDRESS, end);
        try (EchoServer running = new EchoServer(soon)) {
            assertThat(running.isMember(client)).isTrue();
            assertThat(Expiry.ends()).containsEntry(certificate(soon), end);
        }
    }

    private static Path certificate(TlsSettings settings) {
        return settings.certificate().orElseThrow();
    }

    private static Path key(TlsSettings settings) {
        return settings.privateKey().orElseThrow();
    }

    private static void replace(TlsSettings old, TlsSettings next) throws Exception {
        move(certificate(next), certificate(old));
        move(key(next), key(old));
        ReloadingFiles.checkAll();
    }

    private static void move(Path from, Path to) throws Exception {
        Files.move(from, to, StandardCopyOption.REPLACE_EXISTING);
    }
}
