package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.morphogen.deploy.cluster.ClosedNetwork.with;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.morphogen.coordinator.building.SnapshotBlock;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.StatePlan;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.fixture.Waits;
import org.morphogen.settings.ByteSize;
import org.morphogen.transport.Endpoint;

/** A geth, two parties that follow it, and viem on a gateway. For a {@link ClosedNetwork}, which has all ports free and ends them. */
final class ProxiedWallet {
    static final int GATEWAY_PORT = 8545;
    static final int GETH_PORT = 8600;

    private static final String URL = "http://127.0.0.1:" + GATEWAY_PORT;
    /** The account of wallet.mjs. */
    private static final String OWNER = "0x19e7e376e7c213b7e7e7e46cc70a5dd086daff2a";

    private static final String TOKEN = "0x" + "70".repeat(20);
    private static final String RETURNS_SLOT_0 = "0x60005460005260206000f3";
    private static final String PAYEE = "0x" + "99".repeat(20);
    private static final Duration MAX_START = Duration.ofMinutes(5);

    private final Path folder;
    private final List<String> inNamespace;
    private final LocalCluster cluster;
    private int sent;

    /** @param inNamespace what precedes the commands of wallet and gateway */
    ProxiedWallet(Path folder, List<String> inNamespace) {
        this.folder = folder;
        this.inNamespace = inNamespace;
        this.cluster = new LocalCluster(new ClusterPlan(TestLauncher.path(), folder, 1, 1, new ByteSize(64 << 20)));
    }

    LocalParty party(int number) {
        return cluster.party(number);
    }

    void configure(int party, String coordinator, String node) throws IOException {
        String follow = "ethereumNode: http://127.0.0.1:" + GETH_PORT + "\nmaxBlockAge: 0\n";
        Files.writeString(party(party).coordinatorSettings(), follow + coordinator, StandardOpenOption.APPEND);
        Files.writeString(party(party).nodeSettings(0), node, StandardOpenOption.APPEND);
    }

    void startParties() throws IOException, InterruptedException {
        GethGenesis genesis = new GethGenesis(Instant.now().minus(Duration.ofDays(1)))
                .account(OWNER, BigInteger.TEN.pow(18))
                .contract(TOKEN, RETURNS_SLOT_0, 1);
        Path state = Geth.init(GethParties.program(), folder.resolve("geth"), genesis);
        Geth geth = Geth.start(
                GethParties.program(),
                folder.resolve("geth"),
                new Endpoint("127.0.0.1", GETH_PORT),
                "--gcmode=archive",
                "--http.vhosts=*");
        for (LocalParty party : List.of(party(0), party(1))) {
            var _ = PartyParts.start(party, 1, _ -> false);
            SnapshotBuilder.build(
                    SnapshotPlan.ofState(
                            new SnapshotBlock.FoundByNode(),
                            new StatePlan(TableInput.file(state), Optional.empty(), Optional.of(geth.url()), false)),
                    party.snapshots().resolve("genesis"),
                    BuildListener.SILENT);
            try (PartyAdminClient admin = new PartyAdminClient(party)) {
                admin.awaitNodes(1, Waits.TIMEOUT);
                admin.publish("genesis", _ -> {});
            }
        }
        geth.withdraw(Geth.SENDER, 1);
    }

    /** Returns the command line for {@code morphogen} beside the wallet. */
    List<String> morphogen(String... arguments) {
        return with(with(inNamespace, TestLauncher.path().toString()), arguments);
    }

    /** Starts the gateway, and waits until it reads the state. */
    void startGateway(String... options) throws IOException {
        Path log = folder.resolve("gateway.log");
        var _ = ClosedNetwork.start(
                log, with(morphogen("gateway", "--max-age=0", "--folder=" + folder.resolve("gateway")), options));
        await("the gateway")
                .atMost(MAX_START)
                .pollInterval(Duration.ofSeconds(2))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(call("eth_getBalance", "\"" + PAYEE + "\",\"latest\""))
                        .as(Files.readString(log))
                        .contains("\"result\":\"0x0\""));
    }

    /** viem reads ether and a token, sends a wei, and waits for the receipt. */
    void opensAndSends() throws IOException, InterruptedException {
        assertThat(ClosedNetwork.run(with(inNamespace, "node", "src/test/javascript/wallet.mjs", URL, TOKEN, PAYEE)))
                .contains("\"tokens\":\"1\",\"status\":\"success\",\"after\":\"" + ++sent + "\"");
    }

    /** The provider does the same through Tor, as its manual says. */
    void providerSends(String party0, String party1, String relay) throws IOException, InterruptedException {
        assertThat(ClosedNetwork.run(with(
                        inNamespace,
                        "node",
                        "src/test/javascript/tor-provider.mjs",
                        folder.toString(),
                        party0,
                        party1,
                        relay,
                        PAYEE)))
                .contains("success " + ++sent);
    }

    String call(String method, String parameters) throws IOException, InterruptedException {
        String body = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"%s\",\"params\":[%s]}".formatted(method, parameters);
        return fetch(URL, "{ method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '" + body + "' }");
    }

    String page() throws IOException, InterruptedException {
        String url = Pattern.compile("http://\\S+/dashboard/\\w+")
                .matcher(Files.readString(folder.resolve("gateway.log")))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        return fetch(url, "{}");
    }

    private String fetch(String url, String options) throws IOException, InterruptedException {
        String script = "fetch('" + url + "', " + options + ").then((reply) => reply.text()).then(console.log)";
        return ClosedNetwork.run(with(inNamespace, "node", "-e", script));
    }
}
