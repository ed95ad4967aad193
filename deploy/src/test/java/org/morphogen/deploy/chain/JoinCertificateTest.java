package org.morphogen.deploy.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.upkeep.join.JoinClient;
import org.morphogen.deploy.certificates.CertificatesCommand;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyName;
import org.morphogen.transport.TlsSettings;
import picocli.CommandLine;

@Tag("slow")
class JoinCertificateTest {
    @Test
    void anUntrustedCertificateIsNotTakenForAnOutage(@TempDir Path folder) throws IOException {
        assertThat(new CommandLine(new CertificatesCommand())
                        .execute("make", "--folder=" + folder, "coordinator:c1@127.0.0.1"))
                .isZero();
        TlsSettings tls = new TlsSettings(
                Optional.of(folder.resolve("c1.pem")),
                Optional.of(folder.resolve("c1.key")),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false);
        Path token = Files.writeString(folder.resolve("token"), "0123456789abcdef");

        Server server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0), tls, List.of(), List.of(), Thread::startVirtualThread)
                .start();
        try (JoinClient client = new JoinClient(PartyName.parse("https://127.0.0.1:" + server.getPort()), token)) {
            assertThatThrownBy(client::describe)
                    .hasMessageContaining("the CA of its certificate is not known")
                    .isInstanceOfSatisfying(
                            MorphogenException.class,
                            failure -> assertThat(failure.reason()).isEqualTo(FailureReason.SETTINGS_INVALID));
        } finally {
            server.shutdownNow();
        }
    }
}
