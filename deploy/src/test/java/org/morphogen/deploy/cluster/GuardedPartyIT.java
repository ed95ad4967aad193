package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.Found;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.settings.ByteSize;
import org.morphogen.settings.SettingsFile;
import org.morphogen.transport.Endpoint;

/** Two parties whose processes speak TLS, with certificates that the command line makes, and ports of their own for clients. */
@Tag("sized")
class GuardedPartyIT {
    private static final Address RICH = Address.parse("0x5abfec25f74cd88437631a7731906932776356f9");

    private static final String TOKEN = "0123456789abcdef";

    @TempDir
    private Path folder;

    private final List<Endpoint> servers = new ArrayList<>();

    @Test
    void rolesAreKeptAndCertificatesChangeWhileClientsAsk() throws Exception {
        try (LocalCluster cluster =
                new LocalCluster(new ClusterPlan(TestLauncher.path(), folder, 1, 1, new ByteSize(64 << 20)))) {
            StringBuilder client = new StringBuilder();
            for (int party = 0; party < 2; party++) {
                client.append(guard(cluster, party));
            }
            Path clientSettings = Files.writeString(folder.resolve("guarded-client.yaml"), client);
            Files.writeString(
                    cluster.party(0).coordinatorSettings(), "admission: approved\n", StandardOpenOption.APPEND);
            showCertificateOfAnother("node-0a");
            cluster.launch();
            approveOnceItShowsItsOwn(cluster.party(0), "node-0a");
            for (int party = 0; party < 2; party++) {
                publish(cluster.party(party));
            }
            onlyOperatorsChangeAnything(cluster.party(0));
            monitoringSaysThatAllIsWell();
            ClientSettings settings = SettingsFile.load(clientSettings, ClientSettings.class);
            Path without = Files.writeString(
                    folder.resolve("without.yaml"), client.toString().replaceAll("(?m)^ *token: .*\n", ""));
            ClientSettings stranger = SettingsFile.load(without, ClientSettings.class);
            assertThatThrownBy(() -> MorphogenClient.connect(stranger).close())
                    .hasMessageContaining("requires a valid token. Ask");
            try (MorphogenClient asking = MorphogenClient.connect(settings)) {
                certificatesChange(asking, settings);
            }
        }
    }

    /** Makes a party's certificates, and writes them into its settings. Returns the client's settings for the party. */
    private String guard(LocalCluster cluster, int number) throws Exception {
        LocalParty party = cluster.party(number);
        Path own = folder.resolve("own-" + number);
        Path known = folder.resolve("public-" + number);
        run(
                "certificates",
                "make",
                "--folder=" + own,
                "coordinator:c@127.0.0.1",
                "node:" + node(number) + "@127.0.0.1",
                "operator:o",
                "viewer:v");
        run("certificates", "make", "--folder=" + known, "--party=Public", "zookeeper:door@127.0.0.1");
        Files.writeString(known.resolve("tokens"), "# Who may ask.\nwallet " + TOKEN + "\n");
        Path password = Files.writeString(folder.resolve("password"), "secret");
        for (Path settings : List.of(party.coordinatorSettings(), party.nodeSettings(0))) {
            Files.writeString(
                    settings,
                    Files.readString(settings)
                            .replace(
                                    "  sessionTimeout: 30s\n",
                                    "  sessionTimeout: 30s\n  root: /shared\n  passwordFile: " + password + "\n"));
        }
        Endpoint coordinatorDoor = cluster.freeEndpoint();
        Endpoint nodeDoor = cluster.freeEndpoint();
        append(
                party.coordinatorSettings(),
                tls(own, "c") + door(known, coordinatorDoor) + "httpListen: " + http(cluster) + "\n");
        append(
                party.coordinatorSettings(),
                "probe: {tls: {trusted: %s/authority.pem, token: \"%s\"}}\n".formatted(known, TOKEN));
        append(party.nodeSettings(0), tls(own, node(number)) + door(known, nodeDoor));
        for (String person : List.of("o", "v")) {
            Files.writeString(
                    own.resolve(person + ".yaml"),
                    "coordinators: [\"" + party.coordinator() + "\"]\n" + tls(own, person));
        }
        servers.addAll(List.of(party.coordinator(), party.node(0), coordinatorDoor, nodeDoor));
        return """
                party%d:
                  coordinators: ["%s"]
                  tls:
                    trusted: %s/authority.pem
                    token: "%s"
                """.formatted(number, coordinatorDoor, known, TOKEN);
    }

    private static String node(int party) {
        return "node-" + party + "a";
    }

    /** Puts the certificate of another node of party 0 in place of a node's own, as if that had been stolen. */
    private void showCertificateOfAnother(String node) throws Exception {
        Path own = folder.resolve("own-0");
        run("certificates", "make", "--folder=" + own, "node:other@127.0.0.1");
        for (String kind : List.of(".pem", ".key")) {
            Files.copy(own.resolve("other" + kind), own.resolve(node + kind), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private void approveOnceItShowsItsOwn(LocalParty party, String node) throws Exception {
        String misnamed = "its certificate does not name it: it was issued to OU=node,CN=other";
        // Until it has polled the node, the leader does not know its certificate, and would accept the approval.
        await().untilAsserted(() -> assertThat(admin(party, "v", "nodes").out()).contains(misnamed));
        await().untilAsserted(() ->
                assertThat(admin(party, "o", "approve", node).err()).contains(misnamed));
        run("certificates", "make", "--folder=" + folder.resolve("own-0"), "node:" + node + "@127.0.0.1");
        await().untilAsserted(() -> assertThat(admin(party, "v", "nodes").out())
                .contains("WAITING")
                .contains("morphogen admin approve " + node));
        Launched approved = admin(party, "o", "approve", node);
        assertThat(approved.code()).as(approved.err()).isEqualTo(ExitCode.OK);
    }

    private Endpoint monitoring = new Endpoint("127.0.0.1", 0);

    private Endpoint http(LocalCluster cluster) {
        Endpoint free = cluster.freeEndpoint();
        if (monitoring.port() == 0) {
            monitoring = free;
        }
        return free;
    }

    private static String tls(Path own, String name) {
        return """
                tls:
                  certificate: %1$s/%2$s.pem
                  privateKey: %1$s/%2$s.key
                  trusted: %1$s/authority.pem
                  members: %1$s/authority.pem
                """.formatted(own, name);
    }

    private static String door(Path known, Endpoint listen) {
        return """
                clients:
                  listen: %2$s
                  tokens: %1$s/tokens
                  certificate: %1$s/door.pem
                  privateKey: %1$s/door.key
                """.formatted(known, listen);
    }

    private static void append(Path file, String text) throws IOException {
        Files.writeString(file, text, StandardOpenOption.APPEND);
    }

    private void publish(LocalParty party) {
        SnapshotBuilder.build(
                MainnetGenesis.plan(RunningCluster.CHUNK_ROWS),
                party.snapshots().resolve("genesis"),
                BuildListener.SILENT);
        await().untilAsserted(() -> {
            Launched published = admin(party, "o", "publish", "genesis");
            assertThat(published.code()).as(published.err()).isEqualTo(ExitCode.OK);
        });
    }

    private void onlyOperatorsChangeAnything(LocalParty party) throws Exception {
        assertThat(admin(party, "v", "status").code()).isEqualTo(ExitCode.OK);
        assertThat(admin(party, "o", "publish", "nothing").code()).isEqualTo(ExitCode.FAILED);
        Launched refused = admin(party, "v", "publish", "genesis", "--again");
        assertThat(refused.code()).isEqualTo(ExitCode.FAILED);
        assertThat(refused.err()).contains("with the role operator. The certificate names the role viewer");
        assertThat(admin(party, "v", "changes").out())
                .containsPattern("OU=operator,CN=o +127.0.0.1 +Approve \\(node_id: \"node-0a\"\\) +done");
        assertThat(Files.readString(folder.resolve("party-0/logs/coordinator.log")))
                .contains("morphogen.audit - Publish (snapshot: \"genesis\"")
                .contains("by OU=operator,CN=o from 127.0.0.1: done")
                .contains("morphogen.audit - Approve (node_id: \"node-0a\") by OU=operator,CN=o from 127.0.0.1: done")
                .contains("by OU=operator,CN=o from 127.0.0.1: failed: ")
                .contains("Publish by OU=viewer,CN=v from 127.0.0.1: refused")
                .containsPattern("term=\\d+[^\n]* - Publishing snapshot genesis")
                .containsPattern("(?s)call=([0-9a-f]{8})] morphogen.audit - Publish \\(snapshot: \"genesis\""
                        + ".*call=\\1[^\n]* - Publishing snapshot genesis");
    }

    private void monitoringSaysThatAllIsWell() throws Exception {
        assertThat(get("/readyz")).contains("\"status\":\"ready\"");
        assertThat(get("/metrics"))
                .contains("morphogen_certificate_days{file=\"" + folder.resolve("own-0/c.pem") + "\"} 39")
                .contains("morphogen_party_state{state=\"SERVING\"} 1.0");
        await().untilAsserted(
                        () -> assertThat(get("/")).contains("Can clients look up? <strong>yes", "<meter", "node-0a"));
    }

    private String get(String path) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                            HttpRequest.newBuilder(URI.create("http://" + monitoring + path))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    /** All servers' certificates are renewed while a client keeps asking; no lookup fails. */
    private void certificatesChange(MorphogenClient client, ClientSettings settings) throws Exception {
        List<X509Certificate> before = new ArrayList<>();
        for (Endpoint server : servers) {
            before.add(certificate(server));
        }
        AtomicBoolean stop = new AtomicBoolean();
        AtomicInteger asked = new AtomicInteger();
        Thread asking = Thread.ofVirtual().start(() -> {
            while (!stop.get()) {
                if (!(client.lookup(MainnetGenesis.TABLE, RICH) instanceof Found)) {
                    return;
                }
                asked.incrementAndGet();
                Pace.pause();
            }
        });
        for (int party = 0; party < 2; party++) {
            run("certificates", "renew", "--folder=" + folder.resolve("own-" + party), "c", node(party));
            run("certificates", "renew", "--folder=" + folder.resolve("public-" + party), "door");
        }
        for (int i = 0; i < servers.size(); i++) {
            Endpoint server = servers.get(i);
            X509Certificate old = before.get(i);
            await(server.toString()).until(() -> !certificate(server).equals(old));
        }
        int then = asked.get();
        await().until(() -> asked.get() > then + 10);
        assertThat(asking.isAlive()).as("no lookup has failed").isTrue();
        stop.set(true);
        asking.join();
        try (MorphogenClient later = MorphogenClient.connect(settings)) {
            assertThat(later.lookup(MainnetGenesis.TABLE, RICH)).isInstanceOf(Found.class);
        }
    }

    /** Returns the certificate that a server shows to whoever connects. */
    private static X509Certificate certificate(Endpoint server) throws GeneralSecurityException, IOException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {new AnyServer()}, null);
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(server.host(), server.port())) {
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    private Launched admin(LocalParty party, String person, String... arguments) throws Exception {
        List<String> all = new ArrayList<>(
                List.of("admin", "--config=" + folder.resolve("own-" + party.number() + "/" + person + ".yaml")));
        all.addAll(List.of(arguments));
        return Launched.inJvm(all.toArray(String[]::new));
    }

    private void run(String... arguments) throws Exception {
        Launched done = Launched.inJvm(arguments);
        assertThat(done.code()).as(done.err()).isEqualTo(ExitCode.OK);
    }
}
