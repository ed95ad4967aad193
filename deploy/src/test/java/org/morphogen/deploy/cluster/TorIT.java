package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.transport.Endpoint;

/** Both parties are onion services of a private Tor network, set up as docs/operating/public-party.md says. */
@Tag("long")
class TorIT implements ClosedNetwork.Scenario {
    private static final String PORT = "%s: {listen: \"127.0.0.1:%d\", advertise: \"%s:%d\", proxies: [127.0.0.1]}\n";

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void aWalletSendsThroughCircuitsThatNoTwoPeersShare(@TempDir Path folder) throws Exception {
        ClosedNetwork.play(TorIT.class, folder, "tor", "tor-gencert");
    }

    @Override
    public void play(Path folder) throws Exception {
        TorNetwork tor = new TorNetwork(folder.resolve("tor"));
        List<String> onions = new ArrayList<>();
        for (int party = 0; party < 2; party++) {
            onions.add(tor.onionService("party" + party, torrc(party)));
        }
        ProxiedWallet wallet = new ProxiedWallet(folder, List.of());
        for (int party = 0; party < 2; party++) {
            String watching = "probe: {proxy: \"%1$s\"}\notherParty: {coordinators: [\"%2$s:7400\"], proxy: \"%1$s\"}\n"
                    .formatted(TorNetwork.PROXY, onions.get(1 - party));
            for (Path settings : List.of(
                    wallet.party(party).coordinatorSettings(),
                    wallet.party(party).nodeSettings(0))) {
                Files.writeString(settings, Files.readString(settings).replaceFirst("web:\n.*\n", ""));
            }
            wallet.configure(
                    party, ports(party, onions.get(party), 7400) + watching, ports(party, onions.get(party), 7500));
        }
        List<TorNetwork.Stream> streams = tor.watchClient();
        wallet.startParties();
        for (LocalParty party : List.of(wallet.party(0), wallet.party(1))) {
            await().atMost(Duration.ofMinutes(8))
                    .pollInterval(Duration.ofSeconds(2))
                    .untilAsserted(() -> assertThat(
                                    Launched.inJvm("admin", "--coordinator=" + party.coordinator(), "status")
                                            .out())
                            .contains("yes, both parties answer"));
        }
        // The source of headers and the relay are on one host, so only their credentials keep them off the same exit
        // circuit.
        Endpoint headers = new Endpoint("127.0.0.1", ProxiedWallet.GETH_PORT);
        try (Firewall relay = new Firewall(headers)) {
            wallet.startGateway(
                    onions.get(1) + ":7400",
                    onions.get(0) + ":7400",
                    "--proxy=" + TorNetwork.PROXY,
                    "--headers=http://" + headers,
                    "--relay=http://" + relay.endpoint());
            wallet.opensAndSends();
            wallet.opensAndSends();
            wallet.providerSends(
                    "http://" + onions.get(0) + ":7401",
                    "http://" + onions.get(1) + ":7401",
                    "http://" + relay.endpoint());
            List<String> relayed = circuits(streams, relay.endpoint().toString());
            assertThat(relayed)
                    .as("a circuit for each transaction, and for the eth_chainId before it")
                    .hasSize(6);
            List<String> all = new ArrayList<>(relayed);
            for (String peer : List.of(onions.get(0), onions.get(1), headers.toString())) {
                assertThat(circuits(streams, peer)).as(peer).isNotEmpty();
                all.addAll(circuits(streams, peer));
            }
            assertThat(all).doesNotHaveDuplicates();
        }
    }

    private static String torrc(int party) {
        return """
            HiddenServicePort 7400 127.0.0.1:%d
            HiddenServicePort 7500 127.0.0.1:%d
            HiddenServicePort 7401 127.0.0.1:%d
            HiddenServicePort 7501 127.0.0.1:%d
            HiddenServiceExportCircuitID haproxy
            HiddenServicePoWDefensesEnabled 1
            """.formatted(local(party, 7400), local(party, 7500), local(party, 7401), local(party, 7501));
    }

    /** Returns the settings of a process whose port for browsers follows that for clients. */
    private static String ports(int party, String onion, int first) {
        return PORT.formatted("clients", local(party, first), onion, first)
                + PORT.formatted("web", local(party, first + 1), onion, first + 1);
    }

    private static int local(int party, int port) {
        return port + 10 * party;
    }

    private static List<String> circuits(List<TorNetwork.Stream> streams, String peer) {
        return streams.stream()
                .filter(stream -> stream.target().startsWith(peer))
                .map(TorNetwork.Stream::circuit)
                .distinct()
                .toList();
    }
}
