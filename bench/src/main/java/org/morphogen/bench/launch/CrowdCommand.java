package org.morphogen.bench.launch;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.morphogen.bench.crowd.CapacitySearch;
import org.morphogen.bench.crowd.CrowdBench;
import org.morphogen.bench.crowd.Trial;
import org.morphogen.bench.measure.Goal;
import org.morphogen.bench.measure.Result;
import org.morphogen.bench.measure.Spread;
import org.morphogen.bench.measure.Unit;
import org.morphogen.failure.FailureReason;
import org.morphogen.server.disk.WorkFolder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code morphogen bench crowd}: measures how many wallets a party carries. */
@Command(
        name = "crowd",
        description = {
            "Many wallets at one party of real processes, each from a loopback address of its own, while blocks arrive.",
            "They replay what a real gateway sends in the half hour of 'bench wallet'. Each iteration tries one crowd, in a search",
            "for the largest at which the p99 of a wave is within three times a lone wave's time. Then twice that crowd is tried.",
            "Needs Linux, and what 'bench wallet' needs."
        },
        mixinStandardHelpOptions = true)
final class CrowdCommand implements Callable<Integer> {
    /** Answers are checked at their epoch afterwards, so that must still be in the window. */
    private static final int MAX_SECONDS = 600;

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

    @Option(names = "--wallets", defaultValue = "200", description = "The first crowd to try (${DEFAULT-VALUE}).")
    private int wallets;

    @Option(names = "--seconds", defaultValue = "180", description = "How long each crowd stays (${DEFAULT-VALUE}).")
    private int seconds;

    @Mixin
    private StateOptions state = new StateOptions();

    @Mixin
    private ReportOptions report = new ReportOptions(5);

    @Override
    public Integer call() throws Exception {
        if (wallets < 1
                || wallets > CapacitySearch.MAX_WALLETS
                || seconds < 1
                || seconds > MAX_SECONDS
                || shards.stream().anyMatch(count -> count < 1 || count > MAX_SHARDS)) {
            throw FailureReason.SETTINGS_INVALID.because("--wallets must be 1 to " + CapacitySearch.MAX_WALLETS
                    + ", --seconds 1 to " + MAX_SECONDS + ", and --shards 1 to " + MAX_SHARDS + ".");
        }
        double baseline = LanesCommand.saturatedWork(Math.min(MAX_BASELINE_BYTES, BYTES_PER_LEAF * state.leaves()));
        List<Result> results = new ArrayList<>();
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        try (WorkFolder shared = WorkFolder.in(temporary, "morphogen-bench-")) {
            for (int count : shards) {
                try (WorkFolder own = WorkFolder.in(shared.path(), "parties-");
                        CrowdBench bench =
                                new CrowdBench(own.path(), state.keep().orElse(shared.path()), state.leaves(), count)) {
                    results.addAll(measure(bench, count, baseline));
                }
            }
        }
        report.show(
                String.format(
                        Locale.ROOT,
                        "a lone wave of the same shape; and the first case of 'bench lanes', %.0f GB times keys a second",
                        baseline / 1e9),
                results);
        return 0;
    }

    private List<Result> measure(CrowdBench bench, int count, double baseline) throws Exception {
        String name = count + (count == 1 ? " shard" : " shards");
        report.progress(name + ": the party is ready");
        List<Trial> trials = new ArrayList<>(List.of(trial(bench, wallets)));
        while (trials.size() < report.rounds()) {
            trials.add(trial(bench, new CapacitySearch(trials).next()));
        }
        CapacitySearch search = new CapacitySearch(List.copyOf(trials));
        int capacity = search.carried().map(Trial::wallets).orElse(0);
        Optional<Trial> twice = search.tooLarge().isPresent() && capacity > 0
                ? Optional.of(trial(bench, Math.min(CapacitySearch.MAX_WALLETS, 2 * capacity)))
                : Optional.empty();
        twice.ifPresent(trials::add);
        String lone = "a wallet sends " + bench.waves() + " waves; lone ones take " + bench.loneMillis() + " ms";
        String bound = search.tooLarge()
                .map(trial -> "too many: " + text(trial))
                .orElse("no crowd was too large; raise --wallets or --iterations");
        List<Result> rows = new ArrayList<>();
        rows.add(new Result(
                name + ": wallets carried", one(capacity), Unit.COUNT, Optional.empty(), lone + "; " + bound));
        search.carried()
                .ifPresent(trial -> rows.add(Result.ratio(
                        "  their p99 over a lone wave", one(trial.slowdown(0.99)), Optional.empty(), text(trial))));
        // A node also counts its work for queries that it does not answer in time.
        trials.stream()
                .filter(trial -> trial.troubles().failures() == 0)
                .max(Comparator.comparingDouble(Trial::totalWork))
                .ifPresent(busiest -> rows.addAll(work(busiest, baseline)));
        twice.ifPresent(trial -> rows.add(Result.ratio(
                "  twice that crowd: arithmetic, over 'bench lanes'",
                one(trial.totalWork() / baseline),
                Optional.empty(),
                text(trial))));
        return rows;
    }

    private static List<Result> work(Trial busiest, double baseline) {
        boolean hasShards = busiest.work().size() > 1;
        Result arithmetic = Result.ratio(
                "  the most arithmetic, over 'bench lanes'",
                one(busiest.totalWork() / baseline),
                Optional.of(Goal.atLeast(0.8)).filter(_ -> !hasShards),
                text(busiest));
        Result balance = Result.ratio(
                "  the busiest node's work over the mean",
                one(busiest.imbalance()),
                Optional.of(Goal.atMost(1.25)),
                "");
        return hasShards ? List.of(arithmetic, balance) : List.of(arithmetic);
    }

    private Trial trial(CrowdBench bench, int size) throws Exception {
        Trial trial = bench.trial(size, Duration.ofSeconds(seconds));
        report.progress(text(trial));
        return trial;
    }

    private static Spread one(double value) {
        return new Spread(value, value, value);
    }

    private static String text(Trial trial) {
        return String.format(
                Locale.ROOT,
                "%d wallets, %d waves, median %.2f, p99 %.2f, %.0f GB times keys a second, head within %.1f s,"
                        + " clients %.2f cores, %d answers checked, %d refused, %d failed%s",
                trial.wallets(),
                trial.slowdowns().size(),
                trial.slowdown(0.5),
                trial.slowdown(0.99),
                trial.totalWork() / 1e9,
                trial.headDelay().toMillis() / 1e3,
                trial.clientCores(),
                trial.checkedAnswers(),
                trial.troubles().refusals(),
                trial.troubles().failures(),
                trial.troubles().firstFailure().map(why -> " (" + why + ")").orElse(""));
    }
}
