package org.morphogen.party.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.NodeSettings;
import org.morphogen.party.settings.Capacity;
import org.morphogen.party.settings.CommandLines;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.settings.PartyOptions;
import org.morphogen.server.listener.ListenerSettings;
import org.morphogen.settings.SettingsFile;
import org.morphogen.transport.Endpoint;

class PartySettingsTest {
    @TempDir
    private Path folder;

    @Test
    void bothServersListenOnLoopbackAndAdvertiseTheOnePort() throws IOException {
        write("--ethereum-node=http://spare:8545");

        for (ListenerSettings server : List.of(coordinator(), node())) {
            assertThat(server.party()).isEqualTo(1);
            assertThat(List.of(
                            server.listen(),
                            server.clients().orElseThrow().listen(),
                            server.web().orElseThrow().listen()))
                    .allMatch(Endpoint::isLoopback);
            assertThat(List.of(
                            server.clients().orElseThrow().advertise(),
                            server.web().orElseThrow().advertise()))
                    .containsOnly(Optional.of(new Endpoint("pir.b.example", 443)));
        }
        assertThat(coordinator().spareEthereumNodes()).hasSize(1);
        assertThat(coordinator().otherParty().orElseThrow().blockArchives())
                .containsExactly(new Endpoint("pir.a.example", 443));
        assertThat(Files.getPosixFilePermissions(folder.resolve("coordinator.yaml")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void aPrivateCaReplacesThePublicOnes() throws IOException {
        Path ca = Files.createFile(folder.resolve("ca.pem"));

        write("--set=coordinator.probe.tls.trusted=" + ca);

        assertThat(coordinator().probe().tls().trusted()).contains(ca);
        assertThat(coordinator().otherParty().orElseThrow().tls().publicTrust()).isTrue();
    }

    @Test
    void furtherSettingsStayAsTyped() throws IOException {
        write(
                "--set=node.zone=no: #010",
                "--set=coordinator.replicas=2",
                "--set=coordinator.accessLists=false",
                "--set=node.web.origins=[https://a.example, https://b.example]");

        assertThat(node().zone()).contains("no: #010");
        assertThat(node().web().orElseThrow().origins()).containsExactly("https://a.example", "https://b.example");
        assertThat(coordinator().replicas()).isEqualTo(2);
        assertThat(coordinator().accessLists()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "--set=engine=cuda, node.KEY=VALUE",
        "--set=node.engin=cuda, engine",
        "--set=node.clients.listen=0.0.0.0:1, is already set",
        "--set=node.party.x=1, no such key",
        "--state=x, are mutually exclusive",
        "--other=pir.b.example, same name",
        "--member-of=pir2.b.example, cannot be used with",
        "--member-token-file=x, needs --member-of",
        "--member-address=10.0.0.1:7401, without a port",
        "--member-address=0.0.0.0, one address",
        "--certificate=x, must be used together"
    })
    void mistakesAreNamed(String option, String cause) {
        assertThatThrownBy(() -> write(option))
                .isInstanceOf(MorphogenException.class)
                .hasMessageContaining(cause);
    }

    private void write(String... more) throws IOException {
        PartyOptions options = CommandLines.options(Stream.concat(
                        Stream.of("--domain=pir.b.example", "--join=pir.a.example", "--ethereum-node=http://geth:8545"),
                        Stream.of(more))
                .toArray(String[]::new));
        new PartySettings(options, new PartyFolder(folder), 1, new Capacity(3L << 30, 0, 0)).write(folder, "A test.");
    }

    private CoordinatorSettings coordinator() {
        return SettingsFile.load(folder.resolve("coordinator.yaml"), CoordinatorSettings.class);
    }

    private NodeSettings node() {
        return SettingsFile.load(folder.resolve("node.yaml"), NodeSettings.class);
    }
}
