package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.cli.ExitCode;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.transport.Endpoint;

/** Runs the commands of docs/operating/geth.md, with the chain that {@code geth --dev} makes by itself. */
class GethGuideIT {
    /** geth writes a state to its database once 128 newer ones have followed. */
    private static final int BLOCKS = 140;

    private static final String PAYEE = HardTransactions.address(0xa11ce);

    @TempDir
    private Path folder;

    @Test
    void leadsFromASyncedGethToAServedParty() throws Exception {
        Path program = GethParties.program();
        Path gethFolder = folder.resolve("geth");
        try (RunningCluster cluster = RunningCluster.startInJvmBut(Set.of(), folder, 1, 1, "", "")) {
            Endpoint listen = cluster.freeEndpoint();
            Path party = folder.resolve("party-0");
            Files.writeString(
                    party.resolve("admin.yaml"),
                    "coordinators: [\"" + cluster.party(0).coordinator() + "\"]\n");
            Map<String, String> environment = Map.of(
                    "GETH_DATA",
                    Geth.data(gethFolder).toString(),
                    "GETH_URL",
                    "http://" + listen,
                    "PATH",
                    program.getParent() + ":" + TestLauncher.path().getParent() + ":" + System.getenv("PATH"),
                    "MORPHOGEN_NO_BUILD",
                    "1",
                    "MORPHOGEN_JAVA_HOME",
                    System.getProperty("java.home"));

            try (Geth geth = Geth.start(program, gethFolder, listen, "--cache.gc=0", "--http.api=eth")) {
                IntStream.range(0, BLOCKS).forEach(_ -> pay(geth));
                checkNamesTheFlag(cluster, geth, "--http.api eth,debug");
            }
            run("Copy", party, environment);
            try (Geth geth = Geth.start(program, gethFolder, listen, gethFlags())) {
                // In archive mode geth first indexes its history.
                await().ignoreExceptions()
                        .until(() -> geth.call("eth_getBalance", PAYEE, "0x1").isTextual());
                assertThat(run("Name", party, environment))
                        .contains("Geth/v1.17.11", "1337", "a snapshot of block 0 or later")
                        .doesNotContain("wrong:");
                cluster.restartCoordinator(0);
                assertThat(run("Export", party, environment)).containsPattern("block +[1-9]");
                pay(geth);
                run("Publish", party, environment);

                cluster.awaitHead(0, geth.head());
                cluster.awaitState(0, PartyCondition.State.SERVING);
            }
        }
    }

    private static void pay(Geth geth) {
        geth.mine(List.of(Map.of("to", PAYEE, "value", "0x1", "gas", Anvil.hex(300_000))));
    }

    private void checkNamesTheFlag(RunningCluster cluster, Geth geth, String flag) throws IOException {
        Path settings = Files.writeString(
                folder.resolve("party-1/other.yaml"),
                Files.readString(cluster.party(1).coordinatorSettings()) + "ethereumNode: " + geth.url() + "\n");

        Launched check = Launched.inJvm("check", settings.toString());

        assertThat(check.code()).isEqualTo(ExitCode.USAGE);
        assertThat(check.out()).contains("cannot feed a party", flag);
        assertThat(Launched.inJvm("check", "--offline", settings.toString()).code())
                .isZero();
    }

    private static String[] gethFlags() throws IOException {
        return commands("Start")
                .strip()
                .replace("api ", "api=")
                .replace("gcmode ", "gcmode=")
                .split(" ");
    }

    /** Returns the indented lines of the step whose bold text begins with this word. */
    private static String commands(String step) throws IOException {
        String guide = Files.readString(Path.of("../docs/operating/geth.md"));
        return Arrays.stream(guide.split("\n(?=\\*\\*\\d|#)"))
                .filter(part -> part.matches("(?s)\\*\\*\\d\\. " + step + ".*"))
                .flatMap(String::lines)
                .filter(line -> line.startsWith("    "))
                .collect(Collectors.joining("\n"));
    }

    private static String run(String step, Path directory, Map<String, String> environment) throws Exception {
        // Status exits with 3 while the party catches up.
        String commands = commands(step).replaceAll("(?m) status$", " status || [ \\$? = 3 ]");
        assertThat(commands).as(step).isNotBlank();
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", commands)
                .directory(directory.toFile())
                .redirectErrorStream(true);
        shell.environment().putAll(environment);
        Process process = shell.start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s%n%s", commands, out).isZero();
        return out;
    }
}
