package org.morphogen.bench.shards;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.morphogen.bench.endtoend.EndToEndLookupBench;
import org.morphogen.bench.endtoend.EndToEndLookupBench.Callers;
import org.morphogen.bench.endtoend.RandomTable;
import org.morphogen.bench.measure.Iterations;
import org.morphogen.bench.measure.Spread;
import org.morphogen.bench.wallet.MeteredNode;
import org.morphogen.bench.wave.Table;
import org.morphogen.bench.wave.WaveModel;
import org.morphogen.transport.Endpoint;

/** Times accounts with their proofs at two parties in turn, with prepared keys. Only one of them works at a time. */
public final class TimedParties {
    private static final Duration WARM_UP = Duration.ofSeconds(10);
    /**
     * Large tables answer so few questions that the JIT compiler would take a third of a core for minutes, in each node. These
     * small ones take the same paths.
     */
    private static final List<RandomTable> WARM_UP_TABLES = List.of(
            new RandomTable(
                    "warm-up-branches", Table.ACCOUNT_BRANCHES.rowBytes(), 0, WaveModel.Levels.USUAL.accounts()),
            new RandomTable("warm-up-groups", Table.ACCOUNT_GROUPS.rowBytes(), 3 << 20, 1, 1));

    private static final int WARM_UP_QUESTIONS = 30_000;
    private static final int LONE_READS_PER_ITERATION = 10;

    /** Mainnet's account groups have about eight chunks in a way. */
    private static final int CHUNKS = 24;

    private TimedParties() {}

    /** The subject's figures over the baseline's. */
    public record Comparison(Iterations lone, Throughput manyCallers, Throughput oneCaller, Throughput oneClient) {}

    public record Throughput(Spread ratio, List<Load> baseline, List<Load> subject) {}

    /**
     * One run at full load.
     *
     * @param busy the share of the time in which the scan threads worked
     * @param keysPerPass how many keys shared a pass over memory, on average
     */
    public record Load(double perSecond, double busy, double keysPerPass) {}

    private record Counters(long nanos, double busySeconds, double bytes, double keyBytes) {}

    /** Returns the two tables of accounts in mainnet's proportions, with this size together. */
    public static List<RandomTable> tables(long bytes) {
        double branches = Table.ACCOUNT_BRANCHES.mainnetGigabytes();
        long branchBytes = (long) (bytes * branches / (branches + Table.ACCOUNT_GROUPS.mainnetGigabytes()));
        long chunkBytes = (bytes - branchBytes) / CHUNKS;
        return List.of(
                new RandomTable(
                        "branches",
                        Table.ACCOUNT_BRANCHES.rowBytes(),
                        branchBytes,
                        WaveModel.Levels.USUAL.accounts(),
                        chunkBytes),
                new RandomTable("groups", Table.ACCOUNT_GROUPS.rowBytes(), bytes - branchBytes, 1, chunkBytes));
    }

    /** Returns the tables that the snapshot needs. */
    public static List<RandomTable> withWarmUp(List<RandomTable> tables) {
        return Stream.concat(tables.stream(), WARM_UP_TABLES.stream()).toList();
    }

    public static Comparison compare(
            EndToEndLookupBench baseline, EndToEndLookupBench subject, int iterations, Duration load) throws Exception {
        for (EndToEndLookupBench party : List.of(baseline, subject)) {
            party.warmUp(WARM_UP_TABLES, WARM_UP_QUESTIONS);
            var _ = party.drainedPerSecond(Callers.MANY, WARM_UP);
        }
        int lone = LONE_READS_PER_ITERATION * iterations;
        Iterations times = Iterations.run(lone, lone, baseline::oneLookup, subject::oneLookup);
        return new Comparison(
                times,
                throughput(baseline, subject, Callers.MANY, iterations, load),
                throughput(baseline, subject, Callers.ONE, iterations, load),
                throughput(baseline, subject, Callers.ONE_CLIENT, iterations, load));
    }

    private static Throughput throughput(
            EndToEndLookupBench baseline, EndToEndLookupBench subject, Callers callers, int iterations, Duration load)
            throws IOException, InterruptedException {
        List<Load> before = new ArrayList<>();
        List<Load> after = new ArrayList<>();
        List<Double> ratios = new ArrayList<>();
        for (int i = 0; i < iterations; i++) {
            before.add(saturate(baseline, callers, load));
            after.add(saturate(subject, callers, load));
            ratios.add(after.getLast().perSecond() / before.getLast().perSecond());
        }
        return new Throughput(Spread.of(ratios), before, after);
    }

    private static Load saturate(EndToEndLookupBench party, Callers callers, Duration time)
            throws IOException, InterruptedException {
        Counters first = counters(party);
        double perSecond = party.drainedPerSecond(callers, time);
        Counters last = counters(party);
        return new Load(
                perSecond,
                (last.busySeconds() - first.busySeconds()) / ((last.nanos() - first.nanos()) / 1e9),
                (last.keyBytes() - first.keyBytes()) / (last.bytes() - first.bytes()));
    }

    private static Counters counters(EndToEndLookupBench party) throws IOException {
        return new Counters(
                System.nanoTime(),
                sum(party, "morphogen_scan_busy_seconds_total")
                        / party.monitoring().size(),
                sum(party, "morphogen_scanned_bytes_total"),
                sum(party, "morphogen_scanned_key_bytes_total"));
    }

    private static double sum(EndToEndLookupBench party, String metric) throws IOException {
        double sum = 0;
        for (Endpoint node : party.monitoring()) {
            sum += new MeteredNode(0, node, node).metric(metric);
        }
        return sum;
    }
}
