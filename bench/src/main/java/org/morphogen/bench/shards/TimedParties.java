package org.morphogen.bench.shards;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.morphogen.bench.endtoend.EndToEndLookupBench;
import org.morphogen.bench.endtoend.RandomTable;
import org.morphogen.bench.measure.Iterations;
import org.morphogen.bench.measure.Spread;
import org.morphogen.bench.wave.Table;
import org.morphogen.bench.wave.WaveModel;

/** Times accounts with their proofs at two parties in turn, with prepared keys. Only one of them works at a time. */
public final class TimedParties {
    private static final Duration WARM_UP = Duration.ofSeconds(10);
    private static final int LONE_READS_PER_ITERATION = 10;

    /** Mainnet's account groups have about eight chunks in a way. */
    private static final int CHUNKS = 24;

    private TimedParties() {}

    /** The subject's figures over the baseline's. */
    public record Comparison(Iterations lone, Spread throughput, double baselinePerSecond) {}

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

    public static Comparison compare(
            EndToEndLookupBench baseline, EndToEndLookupBench subject, int iterations, Duration load) throws Exception {
        var _ = baseline.drainedPerSecond(WARM_UP);
        var _ = subject.drainedPerSecond(WARM_UP);
        int lone = LONE_READS_PER_ITERATION * iterations;
        Iterations times = Iterations.run(lone, lone, baseline::oneLookup, subject::oneLookup);
        List<Double> rates = new ArrayList<>();
        List<Double> ratios = new ArrayList<>();
        for (int i = 0; i < iterations; i++) {
            rates.add(baseline.drainedPerSecond(load));
            ratios.add(subject.drainedPerSecond(load) / rates.getLast());
        }
        return new Comparison(times, Spread.of(ratios), Spread.of(rates).median());
    }
}
