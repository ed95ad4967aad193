package org.morphogen.deploy.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.party.certificate.CertificateChain;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.server.zookeeper.ZooKeeperConnection;
import org.morphogen.settings.SettingsFile;
import org.morphogen.transport.Endpoint;

/** Runs {@code morphogen check} beside a ZooKeeper server and a party's ports. */
@SuppressWarnings("NullAway.Init")
@Tag("slow")
class CheckTest {
    private static final String HOST = "127.0.0.1";
    private static final String TRUST = "probe: {tls: {trusted: known/authority.pem}}\n";

    @TempDir
    private static Path folder;

    private static ServerCnxnFactory zooKeeper;
    private static ViewServer server;
    /** Holds a port at which nothing listens. */
    private static Socket down;

    @BeforeAll
    static void start() throws Exception {
        File data = Files.createDirectory(folder.resolve("zookeeper")).toFile();
        zooKeeper = ServerCnxnFactory.createFactory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);
        zooKeeper.startup(new ZooKeeperServer(data, data, 2000));
        server = new ViewServer(folder, "known", HOST);
        ViewServer.issue(folder, "misnamed", "a.test");
        ViewServer.issue(folder, "unknown", HOST);
        down = new Socket();
        down.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @AfterAll
    static void stop() throws IOException {
        down.close();
        server.close();
        zooKeeper.shutdown();
    }

    @Test
    void saysWhatWorksBehindAProxy() throws IOException {
        String lines = zooKeeperAt(up(), "") + TRUST + other(server.endpoint(false), "known")
                + "clients: {listen: '127.0.0.1:0', advertise: '" + server.endpoint(false) + "'}";

        assertThat(check(1, lines, 0))
                .contains("ok: ZooKeeper at " + up(), "it serves block 7 as party 0")
                .contains("ok: the certificate at " + server.endpoint(false) + " is valid for " + HOST)
                .doesNotContain("warning");
    }

    @Test
    void whatDoesNotRunYetIsOnlyAWarning() throws IOException {
        String lines = alone() + TRUST + other(absent(), "known") + clients("known", absent());

        assertThat(check(1, lines, 0)).contains("warning: ZooKeeper at", "warning: otherParty at", "are valid for");
        assertThat(check(1, lines, 0, "--offline")).doesNotContain("warning");
    }

    @Test
    void theOtherPartyCannotFailTheCheck() throws IOException {
        assertThat(check(0, alone() + other(server.endpoint(false), "known"), 0))
                .contains("is not of party 1");
        assertThat(check(1, alone() + other(server.endpoint(false), "unknown"), 0))
                .contains("the CA of its certificate", "(otherParty.tls.trusted)");
    }

    @Test
    void tlsThatZooKeeperLacksIsWrongUnlessAnotherServerMayHaveIt() throws IOException {
        String tls = "keyStore: known/c-zookeeper.pem, trustStore: known/authority.pem";

        assertThat(check(0, zooKeeperAt(up(), tls), 2)).containsPattern("wrong: ZooKeeper .* speaks plain text");
        assertThat(check(0, zooKeeperAt(up(), tls), 0, "--offline")).contains("are valid for");
        assertThat(check(0, "zookeeper: {servers: ['%s', '%s'], %s}".formatted(up(), absent(), tls), 0))
                .containsPattern("warning: ZooKeeper .* speaks plain text");
    }

    @Test
    void findsAWrongPasswordAndTheWrongPartysRecords() throws Exception {
        Files.writeString(folder.resolve("right"), "right");
        Files.writeString(folder.resolve("wrong"), "wrong");
        String right = zooKeeperAt(up(), "root: /guarded, passwordFile: right");
        assertThat(check(0, right, 0)).contains("no records yet");
        assertThat(zooKeeper.getZooKeeperServer().getZKDatabase().getNode("/guarded"))
                .isNull();
        CoordinatorSettings settings = SettingsFile.load(ViewServer.file(folder, 0, right), CoordinatorSettings.class);
        try (CuratorFramework client = ZooKeeperConnection.open(settings.zookeeper())) {
            client.create().creatingParentsIfNeeded().forPath(new ClusterPaths(0).term());
        }

        assertThat(check(0, right, 0)).contains("it has the records of party 0");
        assertThat(check(1, right, 0)).containsPattern("warning: .* only the records of party 0");
        assertThat(check(0, right.replace("right", "wrong"), 2)).contains("a different password");
    }

    @Test
    void anAdvertisedHostThatTheCertificateLacksIsWrongUnlessAProxyMayHideIt() throws IOException {
        String finding = "clients.certificate does not cover 127.0.0.1 (its names: a.test)";

        assertThat(check(0, alone() + clients("misnamed", absent()), 2)).contains("wrong: " + finding);
        assertThat(check(0, alone() + clients("misnamed", absent()), 0, "--offline"))
                .contains("warning: " + finding);
        assertThat(check(0, alone() + clients("misnamed", server.endpoint(false)), 0))
                .contains("warning: " + finding);
    }

    @Test
    void anUntrustedChainIsWrongOnlyIfTheSettingsSayWhomClientsTrust() throws IOException {
        String lines = alone() + clients("unknown", absent());

        assertThat(check(0, lines, 0)).contains("warning: clients.certificate does not chain to any public CA");
        assertThat(check(0, lines + TRUST, 2)).contains("wrong: clients.certificate does not chain to any CA in");
    }

    @Test
    void aMissingFileIsReportedOnce() throws IOException {
        String lines = zooKeeperAt(up(), "passwordFile: missing") + other(absent(), "missing");

        assertThat(check(0, lines, 2).lines().filter(line -> line.startsWith("wrong: ")))
                .hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({
        "a.test, A.Test., true",
        "*.a.test, b.a.test, true",
        "*.a.test, a.test, false",
        "*.a.test, c.b.a.test, false",
        "a.test, ba.test, false"
    })
    void matchesNamesAsClientsDo(String name, String host, boolean covers) {
        assertThat(CertificateChain.covers(name, host)).isEqualTo(covers);
    }

    private static String check(int party, String lines, int code, String... flags) throws IOException {
        String file = ViewServer.file(folder, party, lines).toString();
        Launched check = Launched.inJvm(
                Stream.concat(Stream.of("check", file), Stream.of(flags)).toArray(String[]::new));
        assertThat(check.code()).as(check.out() + check.err()).isEqualTo(code);
        return check.out();
    }

    private static Endpoint up() {
        return new Endpoint(HOST, zooKeeper.getLocalPort());
    }

    private static Endpoint absent() {
        return new Endpoint(HOST, down.getLocalPort());
    }

    private static String alone() {
        return zooKeeperAt(absent(), "");
    }

    private static String zooKeeperAt(Endpoint at, String more) {
        return "zookeeper: {servers: ['%s'], %s}%n".formatted(at, more);
    }

    private static String other(Endpoint at, String ca) {
        return "otherParty: {coordinators: ['%s'], tls: {trusted: %s/authority.pem}}%n".formatted(at, ca);
    }

    private static String clients(String ca, Endpoint advertise) {
        return "clients: {listen: '127.0.0.1:0', advertise: '%s', certificate: %s/c.pem, privateKey: %s/c.key}%n"
                .formatted(advertise, ca, ca);
    }
}
