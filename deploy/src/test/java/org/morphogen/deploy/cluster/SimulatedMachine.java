package org.morphogen.deploy.cluster;

import static org.awaitility.Awaitility.await;
import static org.morphogen.deploy.cluster.ClosedNetwork.run;
import static org.morphogen.deploy.cluster.ClosedNetwork.start;
import static org.morphogen.deploy.cluster.ClosedNetwork.with;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.morphogen.fixture.Waits;

/**
 * A machine in a {@link ClosedNetwork}: namespaces for its network and its mounts, an address on the public bridge,
 * perhaps one on the private bridge, and a home folder.
 *
 * @param pid the process that holds its namespaces
 * @param enter what precedes a command that runs there
 */
record SimulatedMachine(Path home, long pid, List<String> enter) {
    /** Where machines reach the scenario's own namespace. */
    static final String BRIDGE = "192.0.2.1";

    static final String PRIVATE_BRIDGE = "10.0.0.1";
    static final String PUBLIC_NETWORK = "192.0.2.0/24";
    static final String PRIVATE_NETWORK = "10.0.0.0/24";

    /** Makes the bridges, and lets everybody resolve these names to these addresses. */
    static void createNetwork(Path folder, Map<String, String> addresses) throws IOException, InterruptedException {
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        addresses.forEach((name, address) -> hosts.append(address + " " + name + "\n"));
        run(List.of(
                "sh", "-ec", """
                mount --bind '%s' /etc/hosts
                ip link add name lan type bridge
                ip address add %s/24 dev lan
                ip link set lan up
                ip link add name private type bridge
                ip address add %s/24 dev private
                ip link set private up
                """.formatted(Files.writeString(folder.resolve("hosts"), hosts), BRIDGE, PRIVATE_BRIDGE)));
    }

    /** Makes a machine whose commands get these variables, each as NAME=VALUE. */
    static SimulatedMachine create(Path home, String address, String... environment)
            throws IOException, InterruptedException {
        Path log = Files.createDirectories(home).resolve("namespace.out");
        long pid = start(log, List.of("unshare", "--net", "--mount", "sh", "-c", "echo made; exec sleep infinity"))
                .pid();
        await().atMost(Waits.TIMEOUT).until(() -> Files.readString(log).contains("made"));

        List<String> enter =
                List.of("nsenter", "--target=" + pid, "--net", "--mount", "env", "--chdir=" + home, "HOME=" + home);
        SimulatedMachine machine = new SimulatedMachine(home, pid, with(enter, environment));
        machine.paste("ip link set lo up");
        machine.plug("lan", "eth0", address);
        return machine;
    }

    void joinPrivateNetwork(String address) throws IOException, InterruptedException {
        plug("private", "eth1", address);
    }

    private void plug(String bridge, String device, String address) throws IOException, InterruptedException {
        run(List.of(
                "ip",
                "link",
                "add",
                bridge + pid,
                "up",
                "master",
                bridge,
                "type",
                "veth",
                "peer",
                "name",
                device,
                "netns",
                Long.toString(pid)));
        paste("ip address add %s/24 dev %2$s; ip link set %2$s up".formatted(address, device));
    }

    /** Drops the packets from and to these addresses or networks, without a word to either side. */
    void cut(String... peers) throws IOException, InterruptedException {
        cutIncoming(peers);
        drop("output", "daddr", peers);
    }

    /** Cuts one direction only. */
    void cutIncoming(String... peers) throws IOException, InterruptedException {
        drop("input", "saddr", peers);
    }

    private void drop(String hook, String field, String... peers) throws IOException, InterruptedException {
        String chain =
                "add table ip cuts; add chain ip cuts %1$s { type filter hook %1$s priority 0; }".formatted(hook);
        String device = hook.equals("input") ? "iif" : "oif";
        paste("nft '%s; add rule ip cuts %s %s != lo ip %s { %s } drop'"
                .formatted(chain, hook, device, field, String.join(", ", peers)));
    }

    /** Ends all cuts. */
    void reconnect() throws IOException, InterruptedException {
        paste("nft flush ruleset");
    }

    /** Falls silent and loses these services, as at a power cut. */
    void switchOff(Service... services) throws IOException, InterruptedException {
        cut(PUBLIC_NETWORK, PRIVATE_NETWORK);
        Stream.of(services).forEach(service -> service.end(ProcessHandle::destroyForcibly));
    }

    /** Runs shell commands that must succeed, and returns their output. */
    String paste(String commands) throws IOException, InterruptedException {
        return run(with(enter, "sh", "-ec", commands));
    }

    /** Starts a command that keeps running. */
    Service serve(String name, String command) throws IOException {
        Path log = home.resolve(name + ".log");
        return new Service(start(log, with(enter, "sh", "-ec", command)), log);
    }

    /** Makes a port of the bridge a port of this machine's loopback too. */
    void forward(int port) throws IOException {
        String command = """
                node -e "net.createServer((from) => stream.pipeline(from, net.connect(%1$d, '%2$s'), from, () => {}))
                  .listen(%1$d, '127.0.0.1', () => console.log('forwards'))"
                """.formatted(port, BRIDGE);
        serve("forward", command).awaitOutput("forwards");
    }

    /** Returns the sockets that listen beyond loopback, such as {@code tcp 443}. */
    List<String> openPorts() throws IOException, InterruptedException {
        return paste("ss --no-header --listening --numeric --tcp --udp")
                .lines()
                .map(line -> line.split("\\s+", -1))
                .filter(fields -> !fields[4].matches("(127\\.|\\[::ffff:127\\.|\\[::1]).*"))
                .map(fields -> fields[0] + " " + fields[4].replaceFirst(".*:", ""))
                .toList();
    }

    record Service(Process process, Path log) {
        private static final Duration MAX_START = Duration.ofMinutes(10);

        void end(Consumer<ProcessHandle> signal) {
            process.descendants().toList().forEach(signal);
            signal.accept(process.toHandle());
            var _ = process.onExit().join();
        }

        void awaitOutput(String text) {
            await("'" + text + "' in " + log)
                    .atMost(MAX_START)
                    .failFast("the command of " + log + " has ended", () -> !process.isAlive())
                    .until(() -> Files.readString(log).contains(text));
        }
    }
}
