package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.google.common.collect.Iterables;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.jspecify.annotations.Nullable;
import org.morphogen.deploy.TestScript;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.fixture.Waits;
import org.morphogen.server.zookeeper.ZooKeeperSettings;
import org.morphogen.server.zookeeper.ZooKeeperTrial;
import org.morphogen.transport.Endpoint;

/**
 * The cluster of docs/operating/own-cluster.md in a {@link ClosedNetwork}, with each server on its own machine. Commands and files come
 * from the page and the release's examples. ZooKeeper runs from our jars, and not from Apache's archive.
 */
final class ManualCluster {
    static final List<String> ZOOKEEPERS = List.of("zk-1", "zk-2", "zk-3");
    static final List<String> COORDINATORS = List.of("coordinator-a", "coordinator-b");
    static final List<String> NODES = List.of("node-a", "node-b", "node-c");
    static final List<String> ALL =
            Stream.of(ZOOKEEPERS, COORDINATORS, NODES).flatMap(List::stream).toList();
    static final String OTHER_PARTY = "coordinator-a.other-party.example";
    /** Has the addresses of both coordinators. */
    static final String SHARED_NAME = "pir.party.example";

    static final Endpoint GETH = new Endpoint(SimulatedMachine.PRIVATE_BRIDGE, 8545);
    static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin");
    private static final YAMLMapper YAML = new YAMLMapper();
    private static final List<Integer> HOST_NUMBERS = List.of(21, 22, 23, 10, 11, 30, 31, 32);

    /** The administrator's machine. */
    final SimulatedMachine desk;

    private final Path folder;
    private final Map<String, SimulatedMachine> machines = new HashMap<>();
    private final Map<String, SimulatedMachine.Service> running = new HashMap<>();
    private int starts;

    /** Makes the machines; {@code zooKeeperName} gives the DNS name of each of {@link #ZOOKEEPERS}. */
    ManualCluster(Path folder, UnaryOperator<String> zooKeeperName) throws Exception {
        this.folder = folder;
        TestScript.write(folder.resolve("bin/sudo"), "exec \"$@\"\n");
        // These mounts exist in the scenario's namespace alone.
        ClosedNetwork.run(List.of("sh", "-ec", """
        mkdir "$0"; mount -t tmpfs layers "$0"; cd "$0"
        for lower in /etc /var/lib; do
            mkdir -p upper$lower work$lower
            mount -t overlay scenario -o lowerdir=$lower,upperdir=upper$lower,workdir=work$lower $lower
            mkdir -p $lower/morphogen $lower/zookeeper
        done
        touch /etc/hosts
                echo multi on >/etc/host.conf
        echo morphogen:x:4242:4242::/var/lib/morphogen:/bin/false >>/etc/passwd
        """, folder + "/layers"));
        Map<String, String> names = new HashMap<>(Map.of(OTHER_PARTY, "192.0.2.50"));
        for (String host : ALL) {
            if (ZOOKEEPERS.contains(host)) {
                names.put(zooKeeperName.apply(host), address(host));
            } else {
                names.put(
                        nameOf(host) + (COORDINATORS.contains(host) ? " " + SHARED_NAME : ""),
                        "192.0.2." + number(host));
            }
        }
        SimulatedMachine.createNetwork(folder, names);
        desk = create("desk", 2);
        create(OTHER_PARTY, 50);
        for (String host : ALL) {
            create(host, number(host));
        }
    }

    private SimulatedMachine create(String host, int number) throws Exception {
        Path home = folder.resolve(host);
        SimulatedMachine machine = SimulatedMachine.create(
                home,
                "192.0.2." + number,
                "PATH=" + home + "/bin:" + folder + "/bin:" + System.getenv("PATH"),
                "MORPHOGEN_DATA=/var/lib/morphogen",
                "NODE_EXTRA_CA_CERTS=" + publicCa(),
                "MORPHOGEN_JAVA_OPTS=-XX:TieredStopAtLevel=1 -Djavax.net.ssl.trustStore=" + folder + "/public.jks");
        machine.joinPrivateNetwork("10.0.0." + number);
        machine.paste(
                "mkdir etc data; for one in morphogen zookeeper; do mount --bind etc /etc/$one; mount --bind data /var/lib/$one; done");
        machines.put(host, machine);
        install(host, CHECKOUT);
        return machine;
    }

    /** Sets the release that a machine's next command runs. */
    void install(String host, Path checkout) throws IOException {
        TestScript.write(folder.resolve(host + "/bin/morphogen"), "exec '" + checkout + "/morphogen' \"$@\"\n");
    }

    static String nameOf(String host) {
        return host + ".party.example";
    }

    static String address(String host) {
        return "10.0.0." + number(host);
    }

    private static int number(String host) {
        return HOST_NUMBERS.get(ALL.indexOf(host));
    }

    /** Returns the party's list of names for one of its two public ports. */
    static String list(int port) {
        return COORDINATORS.stream().map(host -> nameOf(host) + ":" + port).collect(Collectors.joining(","));
    }

    SimulatedMachine machine(String host) {
        return Objects.requireNonNull(machines.get(host));
    }

    Path publicCa() {
        return folder.resolve("desk/public/authority.pem");
    }

    /** Gives a ZooKeeper its files, with this certificate of the desk's folder pki. */
    void configureZooKeeper(String host, String certificate, String settings) throws Exception {
        Files.writeString(machine(host).home().resolve("zoo.cfg"), settings);
        machine(host)
                .paste(
                        "cp ../desk/pki/authority.pem ../desk/pki/%s-zookeeper.pem /etc/zookeeper; echo %d >/var/lib/zookeeper/myid"
                                .formatted(certificate, ZOOKEEPERS.indexOf(host) + 1));
    }

    void configureZooKeepers() throws Exception {
        for (String host : ZOOKEEPERS) {
            configureZooKeeper(host, host, fenced("sslQuorum=").replace("zk-1-zookeeper", host + "-zookeeper"));
        }
    }

    /** Follows the page's steps 3 to 6. */
    void setUp(Path genesis) throws Exception {
        machine("coordinator-a")
                .paste(
                        "mkdir /var/lib/morphogen/snapshots; morphogen snapshot build --state '%s' --ethereum-node http://%s --chunk-rows 128 --out /var/lib/morphogen/snapshots/mainnet"
                                .formatted(genesis, GETH));
        desk.paste(indented("certificates make --folder pki "));
        desk.paste("cd pki; " + indented("/dev/urandom"));
        desk.paste(
                "morphogen certificates make --folder public 'node:clients@*.party.example,%s'; %s/keytool -importcert -noprompt -file public/authority.pem -storetype JKS -keystore ../public.jks -storepass public"
                        .formatted(OTHER_PARTY, JAVA));
        Files.writeString(folder.resolve("join-token"), "0123456789abcdef");
        configureZooKeepers();
        for (String host : ZOOKEEPERS) {
            start(host);
        }
        for (String host : Iterables.concat(COORDINATORS, NODES)) {
            configure(host);
        }
        for (String host : List.of("coordinator-a", "node-a")) {
            machine(host).paste("morphogen check " + role(host) + ".yaml");
        }
        for (String host : ClosedNetwork.with(NODES, "coordinator-a")) {
            start(host);
        }
        Files.copy(example("admin"), desk.home().resolve("pki/admin.yaml"));
        for (String command : fenced("publish mainnet")
                .lines()
                .filter(line -> line.contains("morphogen admin"))
                .toList()) {
            // Status ends with an error until the other party has joined.
            desk.paste("cd pki; " + command + (command.endsWith("status") ? " | grep OTHER_PARTY_AWAY" : ""));
        }
        start("coordinator-b");
        await().atMost(Waits.TIMEOUT).until(() -> Files.exists(folder.resolve("coordinator-b/data/snapshots/mainnet")));
    }

    private void configure(String host) throws Exception {
        String first = role(host) + "-a";
        String text = Files.readString(example(role(host)))
                .replace(first + ".other-party", "@other")
                .replace(first, host)
                .replace("@other", first + ".other-party")
                .replace(address(first), address(host));
        // A key of a commented block replaces the earlier one.
        ObjectNode settings = YAML.readValue(text.replaceAll("(?m)^# ( *[a-z]\\w*:)", "$1"), ObjectNode.class);
        if (COORDINATORS.contains(host)) {
            settings.put("replicas", 2).put("ethereumNode", "http://" + GETH).put("joinToken", folder + "/join-token");
        } else if (host.equals("node-c")) {
            // Three equal nodes would hold one way each, and forward nothing.
            settings.put("memory", "700MiB");
        }
        YAML.writeValue(machine(host).home().resolve(role(host) + ".yaml").toFile(), settings);
        machine(host)
                .paste("cp ../desk/public/clients.* /etc/morphogen; cd ../desk/pki\n"
                        + indented("sudo install").replace("node-a", host));
    }

    /** Restarts each coordinator with this folder for backups. */
    void backUpTo(Path backups) throws IOException {
        for (String host : COORDINATORS) {
            stop(host);
            File file = machine(host).home().resolve("coordinator.yaml").toFile();
            ObjectNode settings = YAML.readValue(file, ObjectNode.class);
            settings.putObject("backups").put("to", backups.toString());
            YAML.writeValue(file, settings);
            start(host);
        }
    }

    /** Returns a path in the folder that a machine mounts as /var/lib/morphogen. */
    Path data(String host, String path) {
        return machine(host).home().resolve("data").resolve(path);
    }

    /** Has a one-machine party join the cluster by this name. */
    void startOtherParty(String name) throws IOException {
        machine(OTHER_PARTY)
                .serve(
                        "party",
                        "morphogen party --domain %s --join %s --token-file ../join-token --ethereum-node http://%s --memory 2GiB"
                                        .formatted(OTHER_PARTY, name, GETH)
                                + " --certificate ../desk/public/clients.pem --private-key ../desk/public/clients.key")
                .awaitOutput("SERVING at block");
    }

    void start(String host) throws IOException {
        String command = ZOOKEEPERS.contains(host)
                ? "%s/java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '%s/deploy/target/morphogen/lib/*' %s zoo.cfg"
                        .formatted(JAVA, CHECKOUT, QuorumPeerMain.class.getName())
                : fenced("publish mainnet").replaceFirst("(?s).*# or: (morphogen " + role(host) + "[^\\n]*).*", "$1");
        running.put(host, machine(host).serve("server-" + ++starts, "exec " + command));
    }

    void stop(String host) {
        requireAlive(running.remove(host)).end(ProcessHandle::destroy);
    }

    void switchOff(String host) throws Exception {
        machine(host).switchOff(requireAlive(running.remove(host)));
    }

    /** Stops a server's process without ending it, so that its connections stay open. */
    void freeze(String host) throws Exception {
        signal(host, "-STOP");
    }

    private void signal(String host, String signal) throws Exception {
        Process server = requireAlive(running.get(host)).process();
        for (ProcessHandle process : Stream.concat(Stream.of(server.toHandle()), server.descendants())
                .toList()) {
            ClosedNetwork.run(List.of("sh", "-c", "kill " + signal + " " + process.pid()));
        }
    }

    /** Ends all cuts and hangs, and starts what does not run. */
    void repair() throws Exception {
        for (String host : ALL) {
            machine(host).reconnect();
            if (running.containsKey(host)) {
                signal(host, "-CONT");
            } else {
                start(host);
            }
        }
    }

    /** A restart must not hide that a server has ended by itself. */
    private static SimulatedMachine.Service requireAlive(SimulatedMachine.@Nullable Service server) {
        assertThat(Objects.requireNonNull(server).process().isAlive())
                .as("the server of %s runs", server.log())
                .isTrue();
        return server;
    }

    /** Waits until all three have joined the quorum, of which status says nothing. */
    void awaitZooKeepers() {
        List<Endpoint> servers = ZOOKEEPERS.stream()
                .map(host -> new Endpoint(nameOf(host), 2281))
                .toList();
        Function<String, Optional<Path>> file = name -> Optional.of(desk.home().resolve("pki/" + name));
        ZooKeeperSettings settings = new ZooKeeperSettings(
                servers,
                Duration.ofSeconds(10),
                file.apply("node-a-zookeeper.pem"),
                file.apply("authority.pem"),
                Optional.empty(),
                file.apply("zookeeper.password"),
                Optional.empty());
        for (Endpoint server : servers) {
            await().atMost(Waits.TIMEOUT)
                    .until(
                            () -> ZooKeeperTrial.of(settings, 0, server),
                            trial -> trial.outcome() == ZooKeeperTrial.Outcome.USABLE);
        }
    }

    Launched admin(String... arguments) {
        return Launched.inJvm(
                ClosedNetwork.with(List.of("admin", "--config=" + desk.home() + "/pki/admin.yaml"), arguments)
                        .toArray(String[]::new));
    }

    /** Returns how many subqueries a node has sent to others. */
    double forwardedBy(String node) throws Exception {
        String settings = Files.readString(machine(node).home().resolve("node.yaml"));
        String script = "fetch('http://%s/metrics').then((reply) => reply.text()).then(console.log)"
                .formatted(YAML.readTree(settings).path("httpListen").asText());
        return machine(node)
                .paste("node -e \"" + script + "\"")
                .lines()
                .filter(line -> line.startsWith("morphogen_forwarded_sent_total"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    String otherAdmin(String arguments) throws Exception {
        return machine(OTHER_PARTY).paste("morphogen admin --config morphogen-party/admin.yaml " + arguments);
    }

    private static String role(String host) {
        return host.substring(0, host.indexOf('-'));
    }

    private static Path example(String name) {
        return Path.of("src/release/examples", name + ".yaml");
    }

    /** Returns the page's first indented block with this text. */
    static String indented(String text) throws IOException {
        return block("\n\n((?:    .*\n)+)", text);
    }

    private static String fenced(String text) throws IOException {
        return block("(?s)```\\w+\n(.*?)```", text);
    }

    private static String block(String pattern, String text) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(Path.of("../docs/operating/own-cluster.md")))
                .results()
                .map(found -> found.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError("own-cluster.md has no block with " + text));
    }
}
