package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.coordinator.building.state.SyntheticState;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.fixture.SmallDisk;
import org.morphogen.fixture.Tier;
import org.morphogen.party.process.ChildProcess;
import org.morphogen.party.process.FreePorts;
import org.morphogen.party.settings.PrivatePorts;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/** Runs {@code morphogen party} on loopback, with a real geth whose state is exported as the manual says. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class PartyCommandIT {
    /** geth writes a state to its database once 128 newer ones have followed. */
    private static final int BLOCKS = 140;

    private static final String PAYEE = HardTransactions.address(0xa11ce);
    private static final String STILL_CHAIN = "--set=coordinator.maxBlockAge=0s";
    private static final String MEMORY = "--memory=2GiB";

    private final FreePorts ports = new FreePorts();
    private final ClosingStack running = new ClosingStack(e -> {
        throw new AssertionError(e);
    });

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @AfterEach
    void stop() {
        running.close();
        ports.close();
    }

    @Test
    @Tag("sized")
    void twoPartiesServeTheSameRowsHoweverTheyAreKilled() throws Exception {
        Geth geth = exportedGeth();
        PartyService a = party("a");
        PartyService b = party("b");
        String node = "--ethereum-node=" + geth.url();
        String[] first = {
            node, STILL_CHAIN, MEMORY, "--state=" + folder.resolve("state.rlp.gz"), "--other=" + b.listen()
        };
        // The second party has a GPU, and plans with all of the machine's memory.
        b.install(EmulatedGpu.launcher(folder.resolve("with-gpu"), 4L << 30));
        String[] second = {
            node, STILL_CHAIN, "--set=node.engine=cuda", "--join=" + a.listen(), "--token-file=" + a.file("join-token")
        };

        startAndKill(a, first, "snapshots/first.unfinished/journal", "snapshots/first", "run/node.pid", "node");
        a.awaitLine("waiting for the other party");
        startAndKill(b, second, "unverified/first.fetching", "scratch", "node");
        // Parties report a stalled head once geth's newest block is five minutes old.
        pay(geth);
        a.awaitLine("SERVING");
        b.awaitLine("SERVING");
        agreeOnANewBlock(geth, a, b);
        assertThat(a.output()).contains("The party scans on the CPU");
        assertThat(b.output()).contains("The party scans on the GPU");
        assertThat(b.file("logs/node.log")).content().contains("engine: cuda");
        a.awaitLine("Folds are off, because a node of the other party");
        b.awaitLine("Folds are off, because a node of this party");
        try (MorphogenClient client = MorphogenClient.connect(
                ClientSettings.named(a.listen().toString(), b.listen().toString()))) {
            assertThat(client.isPastAmsterdam())
                    .as("geth's own genesis has Bogota")
                    .isTrue();
        }
        assertThat(frontPage(a)).contains("1337", "morphogen gateway " + a.listen() + " " + b.listen());
        assertThat(Launched.inJvm("admin", "--coordinator=" + a.listen(), "generations")
                        .code())
                .isEqualTo(ExitCode.FAILED);
        OtherUser.play(a);
        if (!Tier.IS_LONG) {
            return;
        }

        b.killServer("node");
        b.awaitLine("Restarting the node");
        agreeOnANewBlock(geth, a, b);
        Files.createFile(folder.resolve("with-gpu.crash"));
        pay(geth);
        b.awaitLine("The party is restarting its node, which reports: GPU 0");
        a.killAll();
        Files.delete(folder.resolve("state.rlp.gz"));
        a.start(first);
        agreeOnANewBlock(geth, a, b);

        renew(geth, a, b);
        b.stop();
        WorkFolder.remove(b.file(""));
        b.start(second);
        b.awaitLine("SERVING");
        agreeOnANewBlock(geth, a, b);

        growIntoACluster(a, first);
        agreeOnANewBlock(geth, a, b);
    }

    @Test
    @Tag("sized")
    void aStateThatIsTooLargeForTheGpuIsRefusedBeforeTheBuild() throws IOException {
        PartyService party = party("a");
        // The engine and the party's margin take 640 MiB.
        party.install(EmulatedGpu.launcher(folder.resolve("small-gpu"), (640L << 20) + 5000));
        String state = "--state="
                + Files.write(
                        folder.resolve("state.rlp"),
                        SyntheticState.random(58, 100, 100).export());

        assertThat(party.refusal(state, "--set=node.engine=cuda")).contains("of GPU memory", "node.engine=cpu");
        assertThat(party.output()).doesNotContain("Building");
    }

    @Test
    @Tag("long")
    void aNewPartyTakesItsGpuAndThenKeepsItsEngine() throws IOException {
        PartyService party = party("a");
        Path withGpu = EmulatedGpu.launcher(folder.resolve("with-gpu"), 4L << 30);
        party.install(withGpu);
        serveOnce(party, "cuda", "--state=src/release/examples/genesis.json");

        party.install(TestLauncher.path());
        assertThat(party.refusal()).contains("engine is cuda", "--set node.engine=cpu");
        serveOnce(party, "(native|vector)", "--set=node.engine=cpu");

        party.install(withGpu);
        serveOnce(party, "(native|vector)", MEMORY);
    }

    private static void serveOnce(PartyService party, String engine, String option) throws IOException {
        Files.deleteIfExists(party.file("logs/node.log"));
        party.start(option);
        party.awaitLine("SERVING");
        party.stop();
        assertThat(party.file("logs/node.log")).content().containsPattern("engine: " + engine);
    }

    /**
     * Kills the party as each of these files appears, or later if the file has come and gone. Its children are left behind
     * and killed by turns. The short form kills once.
     */
    private static void startAndKill(PartyService party, String[] options, String... files) throws IOException {
        party.start(options);
        for (int i = 0; i < Tier.size(1, files.length); i++) {
            Path file = party.file(files[i]);
            await().atMost(PartyService.TIMEOUT)
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> Files.exists(file) || party.output().matches("(?s).*( at block |error: ).*"));
            assertThat(party.output()).doesNotContain("error: ");
            if (i % 2 == 0) {
                party.kill();
            } else {
                party.killAll();
            }
            party.start(options);
        }
    }

    private static void agreeOnANewBlock(Geth geth, PartyService a, PartyService b) {
        long block = pay(geth);
        assertThat(a.digestAt(block)).isEqualTo(b.digestAt(block));
        long balance = Long.decode(geth.call("eth_getBalance", PAYEE, "latest").asText());
        await().atMost(PartyService.TIMEOUT).untilAsserted(() -> {
            Launched read = Launched.inJvm(
                    "query", "--output=json", b.listen().toString(), a.listen().toString(), PAYEE);
            assertThat(read.out()).as(read.err()).contains("\"" + balance + "\"");
        });
    }

    private static void renew(Geth geth, PartyService a, PartyService b) {
        for (PartyService party : List.of(a, b)) {
            assertThat(party.admin("renew", "--block=" + geth.head()).code()).isZero();
        }
        IntStream.range(0, 40).forEach(_ -> pay(geth));
        for (PartyService party : List.of(a, b)) {
            await().atMost(PartyService.TIMEOUT)
                    .pollInterval(Duration.ofSeconds(2))
                    .until(() -> party.admin("abandon", "1"), done -> done.code() == 0);
        }
        await().atMost(PartyService.TIMEOUT).until(() -> Files.notExists(a.file("snapshots/first")));
    }

    /** A second node takes over all rows, so the next lookup needs it. */
    private void growIntoACluster(PartyService party, String[] options) throws Exception {
        Path settings = folder.resolve("cluster");
        List<String> command = new ArrayList<>(List.of(
                "party", "--folder=" + party.file(""), "--listen=" + party.listen(), "--write-settings=" + settings));
        command.addAll(List.of(options));
        String printed =
                Launched.run(folder, Map.of(), command.toArray(String[]::new)).out();
        party.stop();
        printed.lines()
                .filter(line -> line.startsWith("  morphogen "))
                .forEach(line -> server(line.replaceFirst("  morphogen ", "").split(" ")));
        party.start("--ingress-only=" + settings.resolve("admin.yaml"));
        // This file's ports follow the party's, and other tests may have taken those.
        String further = Files.readString(settings.resolve("node-b.yaml"));
        for (int offset = 10; offset < 14; offset++) {
            further = further.replace(
                    ":" + (party.listen().port() + offset) + '"',
                    ":" + ports.next().port() + '"');
        }
        // At first its public address leads through the ingress to the first node.
        String mistaken = further.replaceAll("advertise: .*", "advertise: " + party.listen());
        ChildProcess unreachable =
                server("node", "--config=" + Files.writeString(settings.resolve("node-b.yaml"), mistaken));
        party.awaitLine("SERVING");
        assertThat(party.admin("nodes", "--wait=2", "--timeout=120").code()).isZero();
        assertThat(new PrivatePortCalls(
                                "127.0.0.1", new PrivatePorts(party.listen().port() + 1), TlsSettings.NONE)
                        .outcomes())
                .isEqualTo(PrivatePortCalls.REFUSALS);
        Launched drain = party.admin("drain", "node-a");
        assertThat(drain.code()).as(drain.err()).isZero();
        await().atMost(PartyService.TIMEOUT)
                .untilAsserted(() -> assertThat(party.status().getCondition().getProblemsList())
                        .anyMatch(problem -> problem.getKind() == Problem.Kind.CLIENT_PORT_UNREACHABLE
                                && problem.getSubject().equals("node-b")));
        await().atMost(PartyService.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(party.status().getView().getServing().getShardsList())
                                .isNotEmpty()
                                .allSatisfy(shard -> assertThat(shard.getReplicasList())
                                        .filteredOn(Replica::getReady)
                                        .extracting(Replica::getNodeId)
                                        .containsExactlyInAnyOrder("node-a", "node-b")));
        unreachable.stop();
        server("node", "--config=" + Files.writeString(settings.resolve("node-b.yaml"), further));
        await().atMost(PartyService.TIMEOUT)
                .untilAsserted(() -> assertThat(party.admin("nodes").out()).contains("DRAINED"));
    }

    private ChildProcess server(String... arguments) {
        return running.add(
                ChildProcess.start(
                        TestLauncher.path(), arguments[0], folder.resolve(arguments[0] + ".log"), List.of(arguments)),
                ChildProcess::stop);
    }

    @Test
    @Tag("long")
    void eachMistakeGivesOneMessageAndLosesNothing() throws Exception {
        Path genesis = Geth.init(GethParties.program(), folder.resolve("geth"), new GethGenesis());
        Geth geth = running.add(Geth.start(GethParties.program(), folder.resolve("geth"), ports.next()));
        PartyService a = party("a");
        String node = "--ethereum-node=" + geth.url();
        String state = "--state=" + genesis;

        assertThat(a.refusal(node)).contains("--state", "--join");
        assertThat(a.refusal(state, "--ethereum-node=http://" + ports.next())).contains("cannot feed a party");
        try (var _ = new ServerSocket(a.listen().port(), 1, InetAddress.getLoopbackAddress())) {
            assertThat(a.refusal(node, state)).contains("--listen");
        }
        try (var _ = new ServerSocket(a.listen().port() + 1, 1, InetAddress.getLoopbackAddress())) {
            assertThat(a.refusal(node, state)).contains("--private-ports");
        }
        assertThat(a.refusal(node, state, "--memory=1GiB")).contains("of memory", "--memory");
        try (SmallDisk disk = SmallDisk.mount(folder.resolve("small"))) {
            assertThat(new PartyService(disk.folder(), ports).refusal(node, state))
                    .contains("of disk", "--folder");
        }
        SyntheticState foreign = SyntheticState.random(58, 100, 100);
        assertThat(a.refusal(node, "--state=" + Files.write(folder.resolve("foreign.rlp"), foreign.export())))
                .contains("another chain");
        Path foreignGenesis = Files.writeString(folder.resolve("foreign.json"), foreign.genesis());
        assertThat(a.refusal(node, "--state=" + foreignGenesis)).contains("same chain");
        a.start(node, state, STILL_CHAIN);
        a.awaitLine("SERVING");

        PartyService b = party("b");
        String join = "--join=" + a.listen();
        String token = "--token-file=" + a.file("join-token");
        assertThat(b.refusal(node, join, "--token-file=" + Files.writeString(folder.resolve("wrong"), "ab".repeat(32))))
                .contains("token");
        // What a lying party would send: a consistent snapshot of another state, under the true block's name.
        Files.createDirectories(b.file("unverified"));
        assertThat(Launched.inJvm(
                                "snapshot",
                                "build",
                                "--state=" + foreignGenesis,
                                "--out=" + b.file("unverified/first"),
                                "--block-number=0",
                                "--block-hash="
                                        + geth.call("eth_getBlockByNumber", "0x0", false)
                                                .get("hash")
                                                .asText())
                        .code())
                .isZero();
        assertThat(b.refusal(node, join, token)).contains("forged", "delete " + b.file("unverified"));
        assertThat(b.refusal(node, join, token)).contains("forged");
        assertThat(b.output()).doesNotContain("Verifying");
        assertThat(b.file("snapshots")).isEmptyDirectory();
        WorkFolder.remove(b.file("unverified"));
        b.start(node, join, token, STILL_CHAIN);
        b.awaitLine("SERVING");
        agreeOnANewBlock(geth, a, b);
    }

    private PartyService party(String name) {
        return running.add(new PartyService(folder.resolve(name), ports));
    }

    private static String frontPage(PartyService party) throws IOException {
        try (InputStream page =
                URI.create("http://" + party.listen() + "/").toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private Geth exportedGeth() throws Exception {
        Path gethFolder = folder.resolve("geth");
        Endpoint listen = ports.next();
        try (Geth geth = Geth.start(GethParties.program(), gethFolder, listen, "--cache.gc=0")) {
            IntStream.range(0, BLOCKS).forEach(_ -> pay(geth));
        }
        run("Copy", gethFolder);
        String flags = commands("Start").strip().replaceAll(" (?!--)", "=");
        Geth geth = running.add(Geth.start(GethParties.program(), gethFolder, listen, flags.split(" ")));
        // In archive mode geth first indexes its history.
        await().ignoreExceptions()
                .until(() -> geth.call("eth_getBalance", PAYEE, "0x1").isTextual());
        run("Export", gethFolder);
        return geth;
    }

    @Test
    @Tag("slow")
    void beforeAmsterdamAGethWithoutItsDebugCallsIsRefused() throws Exception {
        var _ = Geth.init(GethParties.program(), folder.resolve("geth"), new GethGenesis());
        Geth geth =
                running.add(Geth.start(GethParties.program(), folder.resolve("geth"), ports.next(), "--http.api=eth"));
        var _ = pay(geth);
        String flag = "--http.api eth,debug";
        PartyService party = party("refused");
        assertThat(party.refusal("--ethereum-node=" + geth.url(), "--state=src/release/examples/genesis.json"))
                .contains("cannot feed a party", flag);
        String settings = party.file("run/coordinator.yaml").toString();
        Launched check = Launched.inJvm("check", settings);
        assertThat(check.code()).isEqualTo(ExitCode.USAGE);
        assertThat(check.out()).contains("cannot feed a party", flag);
        assertThat(Launched.inJvm("check", "--offline", settings).code()).isZero();
    }

    private static long pay(Geth geth) {
        geth.mine(List.of(Map.of("to", PAYEE, "value", "0x10001", "gas", Anvil.hex(300_000))));
        return geth.head();
    }

    /** Returns the indented lines of the manual's step whose bold text begins with this word. */
    private static String commands(String step) throws IOException {
        return Arrays.stream(Files.readString(Path.of("../docs/operating/first-party.md"))
                        .split("\n(?=\\*\\*\\d|#)"))
                .filter(part -> part.matches("(?s)\\*\\*\\d\\. " + step + ".*"))
                .flatMap(String::lines)
                .filter(line -> line.startsWith("    "))
                .collect(Collectors.joining("\n"));
    }

    private void run(String step, Path gethFolder) throws Exception {
        assertThat(commands(step)).as(step).isNotBlank();
        // The temporary folder may be on a file system without reflinks.
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", commands(step).replace("reflink=always", "reflink=auto"))
                .directory(folder.toFile())
                .redirectErrorStream(true);
        shell.environment().put("GETH_DATA", Geth.data(gethFolder).toString());
        shell.environment().put("PATH", GethParties.program().getParent() + ":" + System.getenv("PATH"));
        Process process = shell.start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(out).isZero();
    }
}
