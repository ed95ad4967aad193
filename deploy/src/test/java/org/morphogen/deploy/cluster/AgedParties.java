package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.coordinator.building.state.SyntheticState;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.process.FreePorts;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.runtime.lifecycle.PeriodicTask;
import org.morphogen.transport.Endpoint;

/**
 * Two parties on a real geth, with memory for one generation. The first blocks after their snapshot are in no archive, no
 * delta log and not in geth's history: a young party heals from faults that an old one does not. A client looks up all
 * the time, and notes wrong answers.
 */
final class AgedParties implements AutoCloseable {
    /** geth traces its last 128 blocks. */
    static final int BEYOND_HISTORY = 140;

    private static final Duration TIMEOUT = Duration.ofMinutes(8);
    private static final String PAYEE = HardTransactions.address(0xa11ce);
    private static final long WEI_PER_BLOCK = 0x10001;

    final PartyService a;
    final PartyService b;

    /** The bodies of b's notifications. */
    final Queue<String> notifications = new ConcurrentLinkedQueue<>();

    private final ClosingStack running = new ClosingStack(e -> {
        throw new AssertionError(e);
    });
    private final Path folder;
    private final Path genesis;
    private final Geth geth;
    private final HttpServer webhook;
    final Endpoint metrics;
    private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
    private final Map<Long, Long> balances = new ConcurrentHashMap<>();
    private final AtomicLong longestGapNanos = new AtomicLong();
    private volatile long answeredNanos;
    private volatile long lookedUpAt;
    private List<String> firstSource;

    /** Starts geth alone. {@code second} is the folder of b. */
    AgedParties(Path folder, Path second) throws Exception {
        this.folder = folder;
        FreePorts ports = running.add(new FreePorts());
        genesis = Geth.init(GethParties.program(), folder.resolve("geth"), new GethGenesis());
        geth = running.add(Geth.start(GethParties.program(), folder.resolve("geth"), ports.next()));
        a = running.add(new PartyService(folder.resolve("a"), ports));
        b = running.add(new PartyService(second, folder.resolve("b.log"), ports));
        firstSource = List.of("--state=" + genesis, "--other=" + b.listen());
        metrics = ports.next();
        webhook = running.add(
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0),
                server -> server.stop(0));
        webhook.createContext("/", call -> {
            notifications.add(new String(call.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            call.sendResponseHeaders(200, -1);
            call.close();
        });
        webhook.start();
    }

    /** Pairs the parties, and lets blocks pass. */
    void age() throws IOException {
        pair();
        outliveSnapshots();
    }

    /** Pairs the parties, whose snapshots can still catch up. */
    void pair() throws IOException {
        start(a);
        await().atMost(TIMEOUT).until(() -> Files.exists(a.file("join-token")));
        start(b);
        awaitServing();
        MorphogenClient client = running.add(MorphogenClient.connect(
                ClientSettings.named(a.listen().toString(), b.listen().toString())
                        .withMaxAge(Duration.ZERO)));
        running.add(PeriodicTask.start("lookups", MonotonicClock.SYSTEM, Duration.ofMillis(500), () -> lookUp(client)));
    }

    void outliveSnapshots() throws IOException {
        follow(BEYOND_HISTORY, a, b);
        loseArchive(a);
        loseArchive(b);
    }

    /** Has the first party's command name the second party in place of a state. */
    void joinBack() {
        firstSource = List.of("--join=" + b.listen(), "--token-file=" + b.file("join-token"));
    }

    /** Gives the party's one command. */
    void start(PartyService party, String... more) throws IOException {
        List<String> options = new ArrayList<>(List.of(
                "--ethereum-node=" + geth.url(),
                "--memory=2GiB",
                "--set=coordinator.maxBlockAge=0s",
                "--set=coordinator.windowEpochs=16",
                "--set=node.windowEpochs=16",
                "--set=node.deltaLog=64KiB",
                "--set=node.memory=8MiB"));
        options.addAll(
                party.equals(a)
                        ? firstSource
                        : List.of(
                                "--join=" + a.listen(),
                                "--token-file=" + a.file("join-token"),
                                "--http-listen=" + metrics,
                                "--notify=http://127.0.0.1:"
                                        + webhook.getAddress().getPort() + "/secret-topic"));
        options.addAll(List.of(more));
        party.start(options.toArray(String[]::new));
    }

    /** Makes blocks, no faster than these parties take them in. */
    void follow(int blocks, PartyService... parties) {
        for (int left = blocks; left > 0; left--) {
            long block = pay();
            if (left % 20 == 1) {
                for (PartyService party : parties) {
                    await().atMost(TIMEOUT).until(() -> head(party) >= block);
                }
            }
        }
    }

    long pay() {
        return geth.mine(List.of(Map.of("to", PAYEE, "value", Anvil.hex(WEI_PER_BLOCK), "gas", Anvil.hex(300_000))));
    }

    /** Stands for a month in which the archive's files have expired. */
    void loseArchive(PartyService party) throws IOException {
        ProcessHandle coordinator = party.server("coordinator");
        signal("STOP", coordinator);
        WorkFolder.remove(party.file("snapshots/.blocks-coordinator-a"));
        coordinator.destroyForcibly();
    }

    static void signal(String name, ProcessHandle process) throws IOException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                        .start()
                        .onExit()
                        .join()
                        .exitValue())
                .isZero();
    }

    /** Waits until both parties serve a new block with the same rows, and the client has read it. */
    void awaitAgreement() throws IOException {
        awaitServing();
        long block = pay();
        awaitServing();
        await().atMost(TIMEOUT).until(() -> lookedUpAt >= block);
        assertThat(a.digestAt(block)).isEqualTo(b.digestAt(block));
        assertThat(wrong).isEmpty();
        assertThat(a.output() + b.output())
                .doesNotContain(
                        "secret-topic",
                        "Start ZooKeeper",
                        "start empty nodes",
                        "--again",
                        "you export",
                        "\tat org.",
                        "publish a snapshot");
    }

    private void awaitServing() {
        long block = geth.head();
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            assertThat(Math.min(feedJoin(a), feedJoin(b)))
                    .as("%s%n%s", a.output(), b.output())
                    .isGreaterThanOrEqualTo(block);
            assertThat(get(b.listen(), "/readyz")).contains("\"ready\"");
        });
    }

    /** A join may need a later check of the load, and this chain makes blocks only on demand. Returns the party's head. */
    long feedJoin(PartyService party) throws IOException {
        String output = party.output();
        if (output.lastIndexOf("needs some more blocks")
                > Math.max(output.lastIndexOf("saving its rows"), output.lastIndexOf("Fetching snapshot"))) {
            follow(4, party.equals(a) ? b : a);
        }
        return head(party);
    }

    static long head(PartyService party) {
        return party.status().getView().getServing().getHead().getBlockNumber();
    }

    /** Returns the longest time between two answers since the last call. */
    Duration takeLongestOutage() {
        return Duration.ofNanos(longestGapNanos.getAndSet(0));
    }

    String metrics() {
        return get(metrics, "/metrics");
    }

    /** Returns what a supervisor says of its readiness, also while it is not ready. */
    static String reasons(Endpoint supervisor) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                            HttpRequest.newBuilder(URI.create("http://" + supervisor + "/readyz"))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    /** Returns a page, or why there is none. */
    static String get(Endpoint server, String path) {
        try (InputStream page = URI.create("http://" + server + path).toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }

    private void lookUp(MorphogenClient client) {
        try {
            ProvenAccount found = client.account(Address.parse(PAYEE));
            long block = found.asOf().block().number();
            long balance = balances.computeIfAbsent(
                    block,
                    _ -> Long.decode(
                            geth.call("eth_getBalance", PAYEE, Anvil.hex(block)).asText()));
            if (found.balance().longValueExact() != balance) {
                wrong.add(found.balance() + " at block " + block);
            }
            long now = System.nanoTime();
            longestGapNanos.accumulateAndGet(now - answeredNanos, Math::max);
            answeredNanos = now;
            lookedUpAt = block;
        } catch (MorphogenException e) {
            if (e.reason() == FailureReason.PROOF_INVALID || e.reason() == FailureReason.PARTY_MISBEHAVES) {
                wrong.add(e.explain());
            }
        }
    }

    /** Builds what a lying party would send: a consistent snapshot of another state, under a true block's name. */
    void falsify(Path snapshot) throws IOException {
        Path state = Files.writeString(
                folder.resolve("foreign.json"),
                SyntheticState.random(58, 100, 100).genesis());
        String hash =
                geth.call("eth_getBlockByNumber", "latest", false).get("hash").asText();
        assertThat(Launched.inJvm(
                                "snapshot",
                                "build",
                                "--state=" + state,
                                "--out=" + snapshot,
                                "--block-number=" + geth.head(),
                                "--block-hash=" + hash)
                        .code())
                .isZero();
    }

    @Override
    public void close() {
        running.close();
    }
}
