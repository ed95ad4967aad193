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
import org.morphogen.fixture.Waits;

/**
 * A machine in a {@link ClosedNetwork}: a network namespace with one address on a bridge, and a home folder.
 *
 * @param enter what precedes a command that runs there
 */
record SimulatedMachine(Path home, List<String> enter) {
    /** Where machines reach the scenario's own namespace. */
    static final String BRIDGE = "192.0.2.1";

    /** Makes the bridge, and lets everybody resolve these names to these addresses. */
    static void createNetwork(Path folder, Map<String, String> addresses) throws IOException, InterruptedException {
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        addresses.forEach((name, address) -> hosts.append(address + " " + name + "\n"));
        run(List.of("sh", "-ec", """
                mount --bind '%s' /etc/hosts
                ip link add name lan type bridge
                ip address add %s/24 dev lan
                ip link set lan up
                """.formatted(Files.writeString(folder.resolve("hosts"), hosts), BRIDGE)));
    }

    /** Makes a machine whose commands get these variables, each as NAME=VALUE. */
    static SimulatedMachine create(Path home, String address, String... environment)
            throws IOException, InterruptedException {
        Path log = Files.createDirectories(home).resolve("namespace.out");
        long pid = start(log, List.of("unshare", "--net", "sh", "-c", "echo made; exec sleep infinity"))
                .pid();
        await().atMost(Waits.TIMEOUT).until(() -> Files.readString(log).contains("made"));
        run(List.of("sh", "-ec", """
                ip link add to%1$d type veth peer name eth0 netns %1$d
                ip link set to%1$d master lan up
                """.formatted(pid)));
        List<String> enter = List.of("nsenter", "--target=" + pid, "--net", "env", "--chdir=" + home, "HOME=" + home);
        SimulatedMachine machine = new SimulatedMachine(home, with(enter, environment));
        machine.paste("ip link set lo up; ip address add " + address + "/24 dev eth0; ip link set eth0 up");
        return machine;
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

        void awaitOutput(String text) {
            await("'" + text + "' in " + log)
                    .atMost(MAX_START)
                    .failFast("the command of " + log + " has ended", () -> !process.isAlive())
                    .until(() -> Files.readString(log).contains(text));
        }
    }
}
