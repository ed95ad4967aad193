package org.morphogen.bench.endtoend;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.HdrHistogram.Histogram;
import org.morphogen.bench.measure.Iterations;
import org.morphogen.bench.scan.CarouselBench;
import org.morphogen.coordinator.generation.view.WholeWays;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.deploy.cluster.PartyAdminClient;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.settings.ByteSize;
import org.morphogen.snapshot.Manifest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/**
 * Measures questions that are sent over loopback gRPC to the shard nodes of a real party: lookups in one table, or in one table
 * after the other. Each node runs in its own process.
 */
public final class EndToEndLookupBench implements AutoCloseable {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(3);
    private static final long REFUSED_NANOS = TimeUnit.SECONDS.toNanos(LookupLoad.ANSWER_SECONDS);
    private static final String SNAPSHOT = "noise";

    private final LocalCluster cluster;
    private final List<RandomTable> tables;
    private final Manifest manifest;
    private final ServedGeneration serving;
    private final LookupLoad load;
    private final List<Endpoint> monitoring = new ArrayList<>();

    /**
     * The party to start, which has one replica.
     *
     * @param nodeSettings further lines for each node's settings
     */
    public record Party(Path launcher, int nodes, String nodeSettings) {}

    /** Who sends a full load. A node keeps its passes short while some connections are light and others heavy. */
    public enum Callers {
        /** One caller, with one connection to each node. */
        ONE_CLIENT,
        /** One caller, with four. */
        ONE,
        MANY
    }

    /** Puts a {@link RandomSnapshot} into a new folder. */
    public interface SnapshotSource {
        Manifest into(Path folder) throws IOException;
    }

    /**
     * Starts one party and waits until it serves. The other party is not started: in production it runs on other machines,
     * and here it would take half of the cores.
     *
     * @param folder a new folder for all files of the processes
     * @param tables the tables in which each question looks something up, in this order
     */
    public EndToEndLookupBench(Path folder, Party plan, List<RandomTable> tables, SnapshotSource source)
            throws IOException {
        this.tables = tables;
        long bytes = tables.stream().mapToLong(RandomTable::bytes).sum();
        ByteSize memory = new ByteSize(bytes + bytes / 8 + (64L << 20));
        cluster = new LocalCluster(new ClusterPlan(plan.launcher(), folder, plan.nodes(), 1, memory));
        LocalParty party = cluster.party(0);
        for (int node = 0; node < plan.nodes(); node++) {
            monitoring.add(cluster.freeEndpoint());
            Files.writeString(
                    party.nodeSettings(node),
                    plan.nodeSettings() + "\ncheckRate: 0\nhttpListen: " + monitoring.getLast() + "\n",
                    StandardOpenOption.APPEND);
        }
        Files.writeString(party.coordinatorSettings(), "probe: {parties: none}\n", StandardOpenOption.APPEND);
        manifest = source.into(party.snapshots().resolve(SNAPSHOT));
        party.start();
        try (PartyAdminClient admin = new PartyAdminClient(party)) {
            admin.awaitNodes(plan.nodes(), READY_TIMEOUT);
            admin.publish(SNAPSHOT, progress -> {});
            admin.awaitAllReplicasReady(READY_TIMEOUT);
            serving = WholeWays.forClients(admin.status().getView().getServing());
        }
        load = connect(Callers.ONE, tables);
    }

    private LookupLoad connect(Callers callers, List<RandomTable> asked) {
        Function<Endpoint, QuerySender> sender = switch (callers) {
            case ONE_CLIENT -> node -> new QuerySender(node, TlsSettings.NONE, 1);
            case ONE -> node -> LookupLoad.oneCaller(node, TlsSettings.NONE);
            case MANY -> LookupLoad::manyCallers;
        };
        return new LookupLoad(
                shard -> sender.apply(Endpoint.parse(shard.getReplicas(0).getEndpoint())), asked, manifest, serving);
    }

    /**
     * Measures lookups that are sent one after another. The baseline scans the same amount of memory in this process,
     * without gRPC.
     */
    public Iterations atRest(CarouselBench.SingleQueryScans bare, int rounds) throws Exception {
        return Iterations.run(5, rounds, bare::scan, load::oneLookup);
    }

    /** Returns the median time of a few scans in this process, in milliseconds, while the node answers no lookups. */
    public double bareScanMillis(CarouselBench.SingleQueryScans bare) throws Exception {
        return Iterations.run(1, 5, bare::scan, bare::scan).subjectMillis().median();
    }

    /** Returns where each node has its metrics. */
    public List<Endpoint> monitoring() {
        return List.copyOf(monitoring);
    }

    /** Asks this many questions at full load, in other tables of the snapshot. */
    public void warmUp(List<RandomTable> others, int questions) throws InterruptedException {
        try (LookupLoad warming = connect(Callers.MANY, others)) {
            warming.saturate(questions);
        }
    }

    /** Makes one lookup, and fails unless it is answered. */
    public boolean oneLookup() throws Exception {
        return load.oneLookup();
    }

    /** Returns how many lookups are answered in a second, from the first query of a full load to its last answer. */
    public double drainedPerSecond(Callers callers, Duration time) throws InterruptedException {
        try (LookupLoad full = connect(callers, tables)) {
            return full.drainedPerSecond(time);
        }
    }

    /** Returns how many lookups the node answers in a second at full load. */
    public double saturatedPerSecond(Duration warmUp, Duration time) throws InterruptedException {
        return load.saturatedPerSecond(warmUp, time);
    }

    /**
     * Sends lookups at this average rate and returns their latencies in nanoseconds. A refused lookup counts as one
     * minute, so that refusing does not look fast.
     */
    public Histogram latenciesAt(double perSecond, Duration time) throws InterruptedException {
        OpenLoopLoad loop = new OpenLoopLoad(load::ask, System::nanoTime, LockSupport::parkNanos);
        loop.run(perSecond, time.toNanos(), System.nanoTime());
        load.awaitAnswers();
        Histogram latency = loop.latencyNanos();
        latency.recordValueWithCount(REFUSED_NANOS, loop.failed());
        return latency;
    }

    /** Returns the number of refused lookups in a histogram of {@link #latenciesAt}. */
    public static long refused(Histogram latency) {
        return latency.getCountBetweenValues(REFUSED_NANOS, latency.getMaxValue());
    }

    @Override
    public void close() {
        load.close();
        cluster.close();
    }
}
