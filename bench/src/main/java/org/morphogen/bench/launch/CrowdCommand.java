package org.morphogen.bench.launch;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.morphogen.bench.crowd.CrowdBench;
import org.morphogen.bench.crowd.Trial;
import org.morphogen.failure.FailureReason;
import org.morphogen.runtime.disk.WorkFolder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code morphogen bench crowd}: measures how many wallets a party supports. */
@Command(
        name = "crowd",
        description = {
            "Many wallets at one party of real processes, each from a loopback address of its own, while blocks arrive.",
            "They replay what a real gateway sends in the half-hour session of 'bench wallet --fork osaka', in a"
                    + " closed loop.",
            "Sessions completed per second, times 1,800, give the number of wallets supported at that mean"
                    + " wave latency.",
            "With the first number of shards, it then tests greedy addresses, idle connections, a silent replica and"
                    + " coordinator, and an overload.",
            "Needs Linux, and what 'bench wallet' needs."
        },
        mixinStandardHelpOptions = true)
final class CrowdCommand implements Callable<Integer> {
    /** The overload has this many times the wallets of the busiest crowd. */
    private static final int OVERLOAD_FACTOR = 8;

    /** Each keeps queries open, so more would only be refused. */
    private static final int MAX_OVERLOAD_WALLETS = 2_048;

    /** Answers are checked at their epoch afterwards, so that must still be in the window. */
    private static final int MAX_SECONDS = 600;

    private static final int MAX_WARM_UP_SECONDS = 20;
    private static final int MAX_SHARDS = 8;
    private static final long MAX_BASELINE_BYTES = 2L << 30;
    private static final long BYTES_PER_LEAF = 50;

    @Option(
            names = "--shards",
            paramLabel = "N",
            split = ",",
            defaultValue = "1,4",
            description = "A party is measured for each number of shards, one node each (${DEFAULT-VALUE}).")
    private List<Integer> shards = List.of();

    @Option(
            names = "--wallets",
            paramLabel = "N",
            split = ",",
            defaultValue = "8,32",
            description = "How many wallets replay at once, in each crowd (${DEFAULT-VALUE}).")
    private List<Integer> crowds = List.of();

    @Option(names = "--seconds", defaultValue = "96", description = "How long each crowd runs (${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--overload-seconds",
            defaultValue = "300",
            description = "How long the overload lasts (${DEFAULT-VALUE}); 0 skips everything after the crowds.")
    private int overloadSeconds;

    @Option(
            names = "--chunk-rows",
            paramLabel = "ROWS",
            description = "Rows in a chunk, a power of two. A small state has one chunk in a way, so without this its"
                    + " nodes forward nothing.")
    private Optional<Integer> chunkRows = Optional.empty();

    @Mixin
    private StateOptions state = new StateOptions();

    @Mixin
    private ReportOptions report = new ReportOptions(3);

    @Override
    public Integer call() throws Exception {
        if (crowds.isEmpty()
                || crowds.stream().anyMatch(wallets -> wallets < 1 || wallets > CrowdBench.MAX_WALLETS)
                || seconds < 1
                || seconds > MAX_SECONDS
                || overloadSeconds < 0
                || overloadSeconds > MAX_SECONDS
                || shards.stream().anyMatch(count -> count < 1 || count > MAX_SHARDS)) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "--wallets must be 1 to " + CrowdBench.MAX_WALLETS + ", --seconds 1 to " + MAX_SECONDS
                            + ", --overload-seconds 0 to " + MAX_SECONDS + ", and --shards 1 to " + MAX_SHARDS + ".");
        }
        double baseline = LanesCommand.saturatedWork(Math.min(MAX_BASELINE_BYTES, BYTES_PER_LEAF * state.leaves()));
        CrowdResults results = new CrowdResults(baseline);
        try (WorkFolder work = WorkFolder.in(Path.of(System.getProperty("java.io.tmpdir")), "morphogen-bench-")) {
            for (int count : shards) {
                Path own = Files.createDirectory(work.path().resolve("parties"));
                boolean inFull = count == shards.getFirst() && overloadSeconds > 0;
                try (CrowdBench bench = new CrowdBench(
                        own,
                        state.keep().orElse(work.path()),
                        state.leaves(),
                        count,
                        chunkRows.map(OptionalInt::of).orElse(OptionalInt.empty()),
                        inFull)) {
                    List<Trial> trials = closedLoops(bench, count, results);
                    if (inFull) {
                        beyondCapacity(bench, busiest(trials), results);
                    }
                }
                WorkFolder.remove(own);
            }
        } finally {
            // What was measured before a failure took minutes.
            if (!results.rows().isEmpty()) {
                report.show(
                        String.format(
                                Locale.ROOT,
                                "a lone wave of the same shape; and the first case of 'bench lanes', %.0f GB times keys a second",
                                baseline / 1e9),
                        results.rows());
            }
        }
        return 0;
    }

    private List<Trial> closedLoops(CrowdBench bench, int count, CrowdResults results) throws Exception {
        String name = count + (count == 1 ? " shard" : " shards");
        bench.trial(crowds.getFirst(), Duration.ofSeconds(Math.min(seconds, MAX_WARM_UP_SECONDS)));
        report.progress(name + ": the party is ready; " + bench.describeScript());
        List<Trial> trials = new ArrayList<>();
        for (int wallets : crowds) {
            List<Trial> ofCrowd = new ArrayList<>();
            while (ofCrowd.size() < report.rounds()) {
                ofCrowd.add(trial(bench, wallets, seconds));
            }
            results.crowd(name, ofCrowd);
            trials.addAll(ofCrowd);
        }
        if (count > 1) {
            results.balance(busiest(trials));
        }
        return trials;
    }

    private void beyondCapacity(CrowdBench bench, Trial before, CrowdResults results) throws Exception {
        bench.failover().ifPresent(results::failover);
        results.greedy(bench.besideGreedy());
        results.newcomers(bench.newcomers());
        int wallets = Math.max(before.wallets(), Math.min(MAX_OVERLOAD_WALLETS, OVERLOAD_FACTOR * before.wallets()));
        Trial overload = trial(bench, wallets, overloadSeconds);
        results.peak(busiest(List.of(before, overload)));
        results.overload(overload, before);
    }

    private static Trial busiest(List<Trial> trials) {
        return Collections.max(trials, Comparator.comparingDouble(Trial::totalWork));
    }

    private Trial trial(CrowdBench bench, int size, int length) throws Exception {
        Trial trial = bench.trial(size, Duration.ofSeconds(length));
        report.progress(CrowdResults.text(trial));
        return trial;
    }
}
