package org.morphogen.bench.endurance;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.morphogen.bench.endurance.Scenario.Feature;
import org.morphogen.bench.follow.FollowChainBench;
import org.morphogen.bench.follow.PreparedChain;
import org.morphogen.bench.measure.FileSizes;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.deploy.cluster.PartyAdminClient;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.process.ChildProcess;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.RenewalStatus;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.settings.ByteSize;
import org.morphogen.snapshot.Manifest;

/** Has a party of real processes follow a scenario's blocks as fast as it can, checks reads meanwhile, and restarts its node. */
public final class EnduranceBench implements AutoCloseable {
    private static final String SNAPSHOT = "made";
    private static final Duration DEFAULT_SESSION_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration DEFAULT_GRACE = Duration.ofHours(1);
    private static final Duration SLOT_TIME = Duration.ofSeconds(12);
    private static final int MAX_SAMPLES = 20;
    private static final int MIN_BLOCKS_PER_SAMPLE = 25;
    private static final int POLLS_PER_CHECK = 5;

    /** How far the chain runs ahead of the slower party, and twice as far ahead of the wallet: both stay within the window. */
    private static final int LEAD_BLOCKS = 32;

    private final Scenario scenario;
    private final Inputs inputs;
    private final Path folder;
    private final Consumer<String> progress;
    private final Findings findings;
    private final InstrumentedLauncher launcher;
    private final PreparedChain chain;
    private final LocalCluster cluster;
    private final PlainReadCheck reads;
    private final List<PartyAdminClient> admins = new ArrayList<>();
    private final Set<Long> dropped = new HashSet<>();
    private Optional<FollowingWallet> wallet = Optional.empty();
    private long pacedNanos = System.nanoTime();

    /** Creates a run in an empty folder, on the file system of its inputs. */
    public EnduranceBench(Scenario scenario, Inputs inputs, Path release, Path folder, Consumer<String> progress)
            throws IOException, InterruptedException {
        this.scenario = scenario;
        this.inputs = inputs;
        this.folder = folder;
        this.progress = progress;
        findings = new Findings(progress);
        launcher = new InstrumentedLauncher(release, folder.resolve("meters"), scenario.has(Feature.SLOW_DISK));
        // The next generation is larger than the first, and chunks are rounded up to huge pages.
        ByteSize memory =
                new ByteSize((scenario.has(Feature.TWO_GENERATIONS) ? 3 : 1) * inputs.rowBytes() + (512L << 20));
        cluster = new LocalCluster(new ClusterPlan(launcher.script(), folder, 1, 1, memory, DEFAULT_SESSION_TIMEOUT));
        chain = new PreparedChain(inputs.blocks(), inputs.snapshot());
        reads = new PlainReadCheck(cluster.party(0).node(0), inputs.snapshot().manifest(), chain);
    }

    /** Returns what was measured, also if a process ends or the party stalls on the way. */
    public Outcome run() throws IOException, InterruptedException {
        Sampler sampler = start();
        List<Outcome.Restart> restarts = List.of();
        try {
            follow(sampler);
            wallet.ifPresent(FollowingWallet::close);
            ServedGeneration serving = admins.getFirst().status().getView().getServing();
            checkRead("a read of the oldest listed block", serving, serving.getWindow(0));
            progress.accept("restarting the node");
            restarts = new Restarts(cluster.party(0), admins.getFirst(), chain, reads, findings).run();
        } catch (MorphogenException | StatusRuntimeException e) {
            findings.fault("the run ended early", e.toString());
        }
        for (Path log : FileSizes.of(cluster.party(0).snapshots().resolveSibling("logs"))
                .keySet()) {
            findings.readLog(log);
        }
        return findings.outcome(sampler.samples(), restarts);
    }

    private Sampler start() throws IOException, InterruptedException {
        chain.extendTo(scenario.has(Feature.BEHIND) ? scenario.lastBlock() : PreparedChain.FIRST_BLOCK + 1);
        publish(cluster.party(0));
        Sampler sampler = new Sampler(launcher, cluster.party(0));
        if (scenario.has(Feature.GATEWAY)) {
            publish(cluster.party(1));
            wallet = Optional.of(
                    new FollowingWallet(launcher.script(), cluster, folder.resolve("gateway"), chain, findings));
            sampler.add("gateway", wallet.get().process(), folder.resolve("gateway"));
        }
        if (scenario.has(Feature.SLOW_DISK)) {
            launcher.slowDisk();
        }
        return sampler;
    }

    private void publish(LocalParty party) throws IOException {
        FollowChainBench.link(inputs.snapshot(), party.snapshots().resolve(SNAPSHOT));
        String settings = "ethereumNode: " + chain.url() + "\n";
        if (scenario.has(Feature.BACKUP)) {
            Files.createDirectories(backups());
            settings += "backups: {to: ../backups}\n";
        }
        // A party renews by itself only if it knows another one, which need not run for that.
        if (scenario.has(Feature.GATEWAY) || scenario.has(Feature.TWO_GENERATIONS)) {
            settings += "otherParty: {coordinators: [\""
                    + cluster.party(1 - party.number()).coordinator() + "\"]}\n";
        }
        Files.writeString(party.coordinatorSettings(), settings, StandardOpenOption.APPEND);
        party.start();
        PartyAdminClient admin = new PartyAdminClient(party);
        admins.add(admin);
        admin.awaitNodes(1, Waiting.TIMEOUT);
        long beginNanos = System.nanoTime();
        admin.publish(SNAPSHOT, _ -> {});
        admin.awaitAllReplicasReady(Waiting.TIMEOUT);
        findings.event("published", TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beginNanos) + " s");
    }

    private void follow(Sampler sampler) throws IOException, InterruptedException {
        long step = Math.max(MIN_BLOCKS_PER_SAMPLE, scenario.blocks() / MAX_SAMPLES);
        long nextSample = 0;
        long head = 0;
        long advancedNanos = System.nanoTime();
        for (long polls = 0; ; polls++) {
            cluster.processes().forEach(ChildProcess::requireAlive);
            List<PartyStatus> statuses =
                    admins.stream().map(PartyAdminClient::status).toList();
            PartyStatus status = statuses.getFirst();
            findings.observe(status);
            advancedNanos = head(status) > head ? System.nanoTime() : advancedNanos;
            head = head(status);
            long blocks = head - PreparedChain.FIRST_BLOCK;
            if (blocks >= nextSample) {
                sampler.sample(blocks);
                progress.accept(blocks + " of " + scenario.blocks() + " blocks");
                nextSample = blocks >= scenario.blocks()
                        ? Long.MAX_VALUE
                        : Math.min(scenario.blocks(), (blocks / step + 1) * step);
            } else if (polls % POLLS_PER_CHECK == 0) {
                checkRead(
                        "a read of the head",
                        status.getView().getServing(),
                        status.getView().getServing().getHead());
                sampler.watchDisks();
            }
            if (head >= scenario.lastBlock() && head == chain.head() && !isRenewing(status) && !lacksBackup()) {
                return;
            }
            extendChain(statuses);
            dropEarlierGeneration(status);
            Waiting.requireTimeLeft("the block after " + head, advancedNanos);
            Thread.sleep(Waiting.POLL);
        }
    }

    /** A new generation cannot overtake one that follows at full speed, so the chain keeps its real pace during a renewal. */
    private void extendChain(List<PartyStatus> statuses) {
        long slowest = statuses.stream().mapToLong(EnduranceBench::head).min().orElseThrow();
        if (slowest < scenario.lastBlock() && !isRenewing(statuses.getFirst())) {
            long forWallet = wallet.map(open -> open.block() + 2 * LEAD_BLOCKS).orElse(Long.MAX_VALUE);
            chain.extendTo(Math.min(scenario.lastBlock(), Math.min(slowest + LEAD_BLOCKS, forWallet)));
        } else if (System.nanoTime() - pacedNanos >= SLOT_TIME.toNanos()) {
            pacedNanos = System.nanoTime();
            long last = scenario.lastBlock() + Inputs.SPARE_BLOCKS - Restarts.MAX_BLOCKS - 1;
            chain.extendTo(Math.min(last, chain.head() + 1));
        }
    }

    /** The party would keep it for an hour of the clock, which here is days of the chain. */
    private void dropEarlierGeneration(PartyStatus status) {
        long renewedAt = status.getView().getServing().getBaseEpoch().getBlockNumber();
        if (head(status) - renewedAt > DEFAULT_GRACE.dividedBy(SLOT_TIME)) {
            for (ServedGeneration earlier : status.getView().getEarlierList()) {
                if (dropped.add(earlier.getGeneration())) {
                    admins.getFirst().abandon(earlier.getGeneration());
                    findings.event("generation " + earlier.getGeneration() + " is dropped", "");
                }
            }
        }
    }

    /** Plain reads do not see the overflow, whose use is a fault of its own. */
    private void checkRead(String kind, ServedGeneration serving, EpochBinding epoch) {
        if (!Findings.hasOverflow(epoch)) {
            findings.checkRead(kind, () -> reads.isRight(serving.getGeneration(), epoch));
        }
    }

    private static long head(PartyStatus status) {
        return status.getView().getServing().getHead().getBlockNumber();
    }

    private static boolean isRenewing(PartyStatus status) {
        RenewalStatus.Phase phase = status.getRenewal().getPhase();
        return phase == RenewalStatus.Phase.BUILDING || phase == RenewalStatus.Phase.PUBLISHING;
    }

    private boolean lacksBackup() {
        Optional<Path> backup = FileSizes.of(backups()).keySet().stream()
                .filter(file -> file.endsWith(Manifest.FILE))
                .findAny();
        backup.ifPresent(manifest -> findings.event(
                "backed up", backups().relativize(manifest).getName(0).toString()));
        return scenario.has(Feature.BACKUP) && backup.isEmpty();
    }

    private Path backups() {
        return folder.resolve("backups");
    }

    @Override
    public void close() {
        wallet.ifPresent(FollowingWallet::close);
        admins.forEach(PartyAdminClient::close);
        reads.close();
        cluster.close();
        chain.close();
    }
}
