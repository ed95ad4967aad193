package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.morphogen.deploy.cluster.ClosedNetwork.run;
import static org.morphogen.deploy.cluster.ClosedNetwork.start;
import static org.morphogen.deploy.cluster.ClosedNetwork.with;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.deploy.launch.Launched;

/** A wallet's network namespace reaches nothing but microsocks, and tcpdump records whatever else it tries. */
class ProxyIT implements ClosedNetwork.Scenario {
    private static final String OUTSIDE = "192.0.2.1";
    private static final String PROXY = "socks5h://" + OUTSIDE + ":1080";
    private static final String RELAY = "https://relay.example:8443";
    private static final String ACCOUNT = "0x" + "12".repeat(20);
    /** Party 1's view names its node so, as a party would that wants to learn a client's resolver. */
    private static final List<String> NODES = List.of("node.party0.example", "client-4711.party1.example");

    private static final String CONTROL = "control.example";

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void noPacketBypassesTheProxy(@TempDir Path folder) throws Exception {
        ClosedNetwork.play(ProxyIT.class, folder, "microsocks", "tcpdump");
    }

    @Override
    public void play(Path folder) throws Exception {
        List<String> inside = walletsNamespace(folder);
        Path hosts = Files.writeString(
                folder.resolve("hosts"),
                "127.0.0.1 localhost party0.example party1.example geth.onion relay.example " + String.join(" ", NODES)
                        + "\n");
        run(List.of("mount", "--bind", hosts.toString(), "/etc/hosts"));
        ProxiedWallet wallet =
                new ProxiedWallet(folder, with(inside, "env", "MORPHOGEN_JAVA_OPTS=" + startRelay(folder)));
        Path settings = Files.writeString(
                folder.resolve("named.yaml"), withTls(wallet, 0, folder) + withTls(wallet, 1, folder));
        wallet.startParties();
        Process proxy = start(folder.resolve("microsocks.log"), List.of("microsocks", "-i", OUTSIDE, "-p", "1080"));
        Path capture = captureStrayPackets(folder, inside);

        String geth = "http://geth.onion:" + ProxiedWallet.GETH_PORT;
        wallet.startGateway(
                "--config=" + settings,
                "--proxy=" + PROXY,
                "--upstream=" + geth,
                "--relay=" + RELAY,
                "--headers=" + geth);
        wallet.opensAndSends();
        assertThat(wallet.page()).contains("Every connection goes through the proxy " + PROXY);
        assertThat(run(wallet.morphogen(
                        "query",
                        "--config=" + settings,
                        "--proxy=" + PROXY,
                        "--headers=" + geth,
                        "--max-age=0",
                        ACCOUNT)))
                .contains(ACCOUNT);

        proxy.destroy();
        proxy.waitFor();
        String reason = "the proxy " + PROXY + " cannot be reached";
        assertThat(wallet.call("eth_sendRawTransaction", "\"0x00\""))
                .contains("\"error\"", reason)
                .doesNotContain("may have been sent");
        assertThat(wallet.call("eth_getBalance", "\"" + ACCOUNT + "\",\"latest\""))
                .contains("\"error\"", reason);

        // The capture works, and has all that came before this query.
        start(folder.resolve("control.log"), with(inside, "getent", "hosts", CONTROL + "."));
        await().until(() -> Files.readString(capture).contains(CONTROL));
        assertThat(Files.readAllLines(capture).stream()
                        .filter(line -> line.contains(" IP"))
                        .findFirst())
                .hasValueSatisfying(first -> assertThat(first).contains(CONTROL));
    }

    /** Makes a namespace whose default route and resolver lead here, and returns what runs a command in it. */
    private static List<String> walletsNamespace(Path folder) throws IOException, InterruptedException {
        Path hosts = Files.writeString(folder.resolve("inner-hosts"), "127.0.0.1 localhost\n");
        Path resolver = Files.writeString(folder.resolve("resolv.conf"), "nameserver " + OUTSIDE + "\n");
        Path log = folder.resolve("namespace.log");
        long pid = start(log, List.of("unshare", "--net", "--mount", "sh", "-c", "echo made; exec sleep infinity"))
                .pid();
        await().until(() -> Files.readString(log).contains("made"));
        run(List.of("sh", "-ec", """
                ip link add outer type veth peer name inner netns %d
                ip address add %s/24 dev outer
                ip link set outer up
                """.formatted(pid, OUTSIDE)));
        List<String> inside = List.of(
                "nsenter",
                "--target=" + pid,
                "--net",
                "--mount",
                "--wd=" + Path.of("").toAbsolutePath());
        run(with(inside, "sh", "-ec", """
                mount --bind %s /etc/hosts
                mount --bind %s /etc/resolv.conf
                ip link set lo up
                ip address add 192.0.2.2/24 dev inner
                ip link set inner up
                ip route add default via %s
                """.formatted(hosts, resolver, OUTSIDE)));
        return inside;
    }

    /** Records all TCP and UDP, loopback included, but that to the proxy and from the wallet to its gateway. */
    private static Path captureStrayPackets(Path folder, List<String> inside) throws IOException {
        Path capture = folder.resolve("capture.txt");
        String filter = "(tcp or udp) and not (tcp port 1080 and host %s) and not (tcp port %d and host 127.0.0.1)"
                .formatted(OUTSIDE, ProxiedWallet.GATEWAY_PORT);
        start(capture, with(inside, "tcpdump", "-nl", "--immediate-mode", "-i", "any", filter));
        await().until(() -> Files.readString(capture).contains("listening on"));
        return capture;
    }

    /** Puts TLS before geth, and returns the JVM options that make its certificate trusted. */
    private static String startRelay(Path folder) throws IOException, InterruptedException {
        Path own = folder.resolve("relay");
        assertThat(Launched.inJvm("certificates", "make", "--folder=" + own, "zookeeper:r@relay.example")
                        .code())
                .isZero();
        String script = """
                const [cert, key] = ['pem', 'key'].map((kind) => fs.readFileSync(`${process.argv[1]}/r.${kind}`));
                tls.createServer({ cert, key }, (client) => stream.pipeline(client, net.connect(%d, '127.0.0.1'), client, () => {}))
                  .listen(8443, '127.0.0.1');
                """.formatted(ProxiedWallet.GETH_PORT);
        start(own.resolve("log"), List.of("node", "-e", script, own.toString()));
        Path store = own.resolve("trusted.p12");
        run(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-importcert",
                "-noprompt",
                "-file",
                own.resolve("authority.pem").toString(),
                "-keystore",
                store.toString(),
                "-storepass",
                "public"));
        return "-Djavax.net.ssl.trustStore=" + store + " -Djavax.net.ssl.trustStorePassword=public";
    }

    /** Gives a party ports for clients with names and TLS, and returns the client's settings for it. */
    private static String withTls(ProxiedWallet wallet, int party, Path folder) throws IOException {
        Path own = folder.resolve("certificates-" + party);
        String coordinator = "party" + party + ".example";
        Launched made = Launched.inJvm(
                "certificates",
                "make",
                "--folder=" + own,
                "zookeeper:c@" + coordinator,
                "zookeeper:n@" + NODES.get(party));
        assertThat(made.code()).as(made.err()).isZero();
        String port =
                "clients: {listen: \"127.0.0.1:%1$d\", advertise: \"%2$s:%1$d\", certificate: %3$s.pem, privateKey: %3$s.key}\n";
        wallet.configure(
                party,
                port.formatted(7400 + party, coordinator, own.resolve("c")),
                port.formatted(7500 + party, NODES.get(party), own.resolve("n")));
        return "party%d: {coordinators: [\"%s:%d\"], tls: {trusted: %s}}\n"
                .formatted(party, coordinator, 7400 + party, own.resolve("authority.pem"));
    }
}
