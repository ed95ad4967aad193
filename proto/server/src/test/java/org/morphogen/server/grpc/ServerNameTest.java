package org.morphogen.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.protocol.v1.NodeControlServiceGrpc;
import org.morphogen.protocol.v1.ReadRowsRequest;
import org.morphogen.transport.Authority;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.PemFiles;
import org.morphogen.transport.TlsSettings;

/** Servers whose certificates are those of others of the same party, at the same address. */
final class ServerNameTest {
    private static final String ADDRESS = "127.0.0.1";

    @TempDir
    private Path folder;

    private Authority authority;
    private TlsSettings client;

    @BeforeEach
    void issue() throws Exception {
        authority = new Authority(folder, "authority");
        client = authority.issue("client", ADDRESS);
    }

    @Test
    @Tag("slow")
    void aServerIsHeardOnlyIfItsCertificateNamesIt() throws Exception {
        AtomicBoolean required = new AtomicBoolean();
        ServerName own = new ServerName("node-a", required::get);
        ServerName stolen = new ServerName("node-b", required::get);
        try (EchoServer server = new EchoServer(authority.issue("node-a", ADDRESS))) {
            call(server, client, own);
            call(server, client, stolen);
            assertThat(own.other()).isEmpty();
            assertThat(stolen.other()).isEqualTo("OU=coordinator,CN=node-a");

            required.set(true);
            call(server, client, own);
            assertThatThrownBy(() -> call(server, client, stolen))
                    .hasMessageContaining("does not name it: it was issued to OU=coordinator,CN=node-a");
        }
    }

    /** An error too can be an order: one that names a newer term ends a leader's. */
    @Test
    void errorsOfAnotherServerAreNotHeardEither() throws Exception {
        TlsSettings stranger = new TlsSettings(Optional.empty(), Optional.empty(), client.trusted());
        try (EchoServer server = new EchoServer(authority.issue("node-a", ADDRESS))) {
            assertThatThrownBy(() -> call(server, stranger, new ServerName("node-a", () -> true)))
                    .hasMessageContaining("needs a certificate of this party");
            assertThatThrownBy(() -> call(server, stranger, new ServerName("node-b", () -> true)))
                    .hasMessageContaining("does not name it")
                    .hasMessageNotContaining("needs a certificate of this party");
        }
    }

    @Test
    void namesAreCommonNamesAndDnsNames() throws Exception {
        X509Certificate certificate = certificate(authority.issue("node-a", ADDRESS));

        assertThat(ServerName.names(certificate, "node-a")).isTrue();
        assertThat(ServerName.names(certificate, "node")).isFalse();
        assertThat(ServerName.names(certificate, "coordinator")).as("the role").isFalse();
        assertThat(ServerName.names(certificate, ADDRESS)).as("an address").isFalse();
        assertThat(ServerName.names(certificate(authority.issue("process-7", "node-c")), "node-c"))
                .isTrue();
    }

    private static X509Certificate certificate(TlsSettings settings) {
        return PemFiles.certificates("test", settings.certificate().orElseThrow())
                .getFirst();
    }

    private static void call(EchoServer server, TlsSettings client, ServerName name) {
        ManagedChannel channel = GrpcChannels.channel(server.endpoint(), client, Thread::startVirtualThread);
        try {
            Channel checked = ClientInterceptors.intercept(channel, name);
            assertThat(NodeControlServiceGrpc.newBlockingStub(checked)
                            .readRows(ReadRowsRequest.getDefaultInstance())
                            .getWaysCount())
                    .isEqualTo(1);
        } finally {
            channel.shutdownNow();
        }
    }
}
