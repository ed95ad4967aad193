package org.morphogen.bench.crowd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.morphogen.bench.crowd.Script.Action;
import org.morphogen.bench.crowd.Tally.TimedWave;
import org.morphogen.bench.measure.Spread;
import org.morphogen.bench.wallet.Costs;
import org.morphogen.bench.wallet.Fork;
import org.morphogen.bench.wallet.GatewayBuild;
import org.morphogen.bench.wallet.Journey;
import org.morphogen.bench.wallet.MeteredNode;
import org.morphogen.bench.wallet.WalletBench;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.party.process.ChildProcess;
import org.morphogen.transport.Endpoint;

/** Records a real gateway's half hour at two parties, stops party 1, and has crowds replay it at party 0. Not thread-safe. */
public final class CrowdBench implements AutoCloseable {
    /** Each has some connections, and a coordinator with the default heap takes 16,384. */
    public static final int MAX_WALLETS = 12_000;

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    /** A block changes as much as one of mainnet. */
    private static final int CHANGED_ACCOUNTS = 500;

    private static final int CHANGED_SLOTS = 1000;
    /** The session's refreshes need no lookup, so a short one has all its queries. */
    private static final int RECORDED_MINUTES = 2;

    /** Until the JVMs have compiled a block's code, each block takes the scans' cores for a second. */
    private static final int WARM_UP_BLOCKS = 40;

    /** The first eighth of a trial fills the party, and is not measured. */
    private static final int LEAD_IN_SHARE = 8;

    private static final Pattern PEAK_KIB = Pattern.compile("VmHWM:\\s*(\\d+)");

    private final Recorder recorder = new Recorder(System::nanoTime);
    private final List<RecordingNode> relays = new ArrayList<>();
    private final List<MeteredNode> nodes = new ArrayList<>();
    private final WalletBench parties;
    private final Target target;
    private final Script script;
    /** The largest wave that wallets send, which the half hour lacks. */
    private final Script.Wave portfolio;

    private final Optional<Failover> failover;
    /** One more half hour joins it after each trial, so that the baseline is as warm as the trials. */
    private final Tally lone = new Tally();

    /**
     * Starts the party, and warms it up.
     *
     * @param folder must be new
     * @param kept where the state is kept for later runs
     * @param withFailover whether to measure {@link #failover}, which needs both parties
     */
    public CrowdBench(Path folder, Path kept, int leaves, int shards, OptionalInt chunkRows, boolean withFailover)
            throws IOException, InterruptedException {
        parties = new WalletBench(
                folder, kept, leaves, TIMEOUT, new WalletBench.Nodes(shards, chunkRows, this::before), Fork.OSAKA);
        try {
            LocalCluster cluster = parties.chain().cluster();
            script = record();
            portfolio = recordPortfolio();
            failover = withFailover ? Optional.of(Failover.measure(cluster)) : Optional.empty();
            cluster.party(1).processes().forEach(ChildProcess::kill);
            target = new Target(
                    cluster.party(0).coordinator(),
                    nodes.stream().map(MeteredNode::clients).toList());
            playAlone(new Tally());
            for (int block = 0; block < WARM_UP_BLOCKS; block++) {
                parties.chain().awaitHead(parties.chain().addBlock(CHANGED_ACCOUNTS, CHANGED_SLOTS, List.of(), false));
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private Endpoint before(LocalCluster cluster, MeteredNode node) throws IOException {
        if (node.party() != 0) {
            return node.clients();
        }
        Endpoint listen = cluster.freeEndpoint();
        relays.add(new RecordingNode(nodes.size(), node.clients(), listen, recorder));
        nodes.add(node);
        return listen;
    }

    private Script record() throws IOException, InterruptedException {
        Costs costs = new Costs((_, _) -> {});
        parties.session(
                GatewayBuild.of(ClusterPlan.ownLauncher()), RECORDED_MINUTES, _ -> recorder.beginAction(), costs);
        costs.of(Journey.SESSION).getFirst().problem().ifPresent(why -> {
            throw new IllegalStateException("the recorded wallet failed: " + why);
        });
        if (costs.of(Journey.REFRESH).stream().anyMatch(cost -> cost.usage().queries() > 0)) {
            throw new IllegalStateException(
                    "a refresh needed a lookup, so a short session is not representative of half an hour");
        }
        Script recorded = recorder.script();
        recorder.beginAction();
        return recorded;
    }

    private Script.Wave recordPortfolio() throws IOException, InterruptedException {
        parties.largePortfolio(GatewayBuild.of(ClusterPlan.ownLauncher()), new Costs((_, _) -> {}))
                .problem()
                .ifPresent(why -> {
                    throw new IllegalStateException("the recorded portfolio failed: " + why);
                });
        List<Script.Wave> waves = recorder.script().actions().getLast().waves();
        recorder.beginAction();
        return Collections.max(waves, Comparator.comparingLong(Script.Wave::keys));
    }

    private void playAlone(Tally tally) throws InterruptedException {
        try (ReplayingWallet wallet = new ReplayingWallet(0, target, tally)) {
            for (Action action : script.actions()) {
                wallet.play(action, () -> true);
            }
        }
        tally.troubles().firstFailure().ifPresent(why -> {
            throw new IllegalStateException("a lone wallet failed: " + why);
        });
    }

    private Map<String, Double> loneNanos() {
        return lone.waves().stream()
                .collect(Collectors.groupingBy(
                        TimedWave::shape,
                        Collectors.mapping(
                                TimedWave::nanos,
                                Collectors.collectingAndThen(
                                        Collectors.toList(),
                                        all -> Spread.of(all).median()))));
    }

    /** Returns what a wallet sends in its half hour, and how long that takes alone; after a trial. */
    public String describeScript() {
        return "a wallet sends %d waves, with %s keys per row; lone ones take %s ms"
                .formatted(
                        script.waves().size(),
                        script.keysPerRow(),
                        loneNanos().values().stream()
                                .map(nanos -> Math.round(nanos / 1e6))
                                .sorted()
                                .toList());
    }

    public Optional<Failover> failover() {
        return failover;
    }

    public BesideGreedy besideGreedy() throws InterruptedException {
        return BesideGreedy.measure(target, script, portfolio);
    }

    public Newcomers newcomers() throws IOException {
        return Newcomers.measure(parties.chain().cluster().party(0), nodes.getFirst());
    }

    /** Puts a crowd on the party while blocks arrive. Fails if a sampled answer is wrong. */
    public Trial trial(int wallets, Duration length) throws IOException, InterruptedException, ExecutionException {
        Tally tally = new Tally();
        try (Crowd crowd = new Crowd(wallets, target, tally)) {
            crowd.awaitViews();
            crowd.start(script, length);
            long end = System.nanoTime() + length.toNanos();
            Thread.sleep(length.dividedBy(LEAD_IN_SHARE));
            Counters first = counters();
            Duration headDelay = addBlocksUntil(end);
            Counters last = counters();
            crowd.awaitEnd();
            playAlone(lone);
            double seconds = (last.nanos() - first.nanos()) / 1e9;
            return new Trial(
                    wallets,
                    Throughput.of(tally.waves(), first.nanos(), last.nanos(), script, loneNanos()),
                    IntStream.range(0, nodes.size())
                            .mapToObj(i -> (last.work().get(i) - first.work().get(i)) / seconds)
                            .toList(),
                    headDelay,
                    new Trial.Load(
                            IntStream.range(0, nodes.size())
                                    .mapToDouble(i ->
                                            (last.busy().get(i) - first.busy().get(i)) / seconds)
                                    .max()
                                    .orElseThrow(),
                            residentBytes(),
                            last.ownCpu().minus(first.ownCpu()).toMillis() / 1e3 / seconds),
                    check(tally.samples()),
                    tally.troubles());
        }
    }

    private record Counters(long nanos, List<Double> work, List<Double> busy, Duration ownCpu) {}

    private Counters counters() throws IOException {
        List<Double> work = new ArrayList<>();
        List<Double> busy = new ArrayList<>();
        for (MeteredNode node : nodes) {
            work.add(node.metric("morphogen_answered_key_bytes_total"));
            busy.add(node.metric("morphogen_scan_busy_seconds_total"));
        }
        return new Counters(
                System.nanoTime(),
                work,
                busy,
                ProcessHandle.current().info().totalCpuDuration().orElseThrow());
    }

    /** Returns the most that the nodes have had in memory beside their rows, as Linux tells it. */
    private long residentBytes() throws IOException {
        long bytes = 0;
        for (ChildProcess process : parties.chain().cluster().party(0).processes()) {
            if (process.name().contains("node-")) {
                Matcher peak = PEAK_KIB.matcher(Files.readString(Path.of("/proc/" + process.pid() + "/status")));
                bytes += peak.find() ? Long.parseLong(peak.group(1)) << 10 : 0;
            }
        }
        for (MeteredNode node : nodes) {
            bytes -= Math.round(node.metric("morphogen_chunk_memory_used"));
        }
        return bytes;
    }

    /** Returns the longest time that one took to become the head. */
    private Duration addBlocksUntil(long end) throws InterruptedException {
        long longest = 0;
        while (System.nanoTime() - end < 0) {
            long block = parties.chain().addBlock(CHANGED_ACCOUNTS, CHANGED_SLOTS, List.of(), false);
            long begin = System.nanoTime();
            parties.chain().awaitHead(block);
            long now = System.nanoTime();
            longest = Math.max(longest, now - begin);
            TimeUnit.NANOSECONDS.sleep(Math.min(end - now, begin + Trial.BLOCK_TIME.toNanos() - now));
        }
        return Duration.ofNanos(longest);
    }

    /** One party's answer proves nothing, but it must not depend on who shared its pass. */
    private int check(List<Tally.Sample> samples) {
        try (ReplayingWallet wallet = new ReplayingWallet(0, target, new Tally())) {
            for (Tally.Sample sample : samples) {
                if (!wallet.send(sample.query()).join().getRows().equals(sample.rows())) {
                    throw new IllegalStateException(
                            "the idle party answered a query differently than it did under load");
                }
            }
        }
        return samples.size();
    }

    @Override
    public void close() throws IOException {
        relays.forEach(RecordingNode::close);
        parties.close();
    }
}
