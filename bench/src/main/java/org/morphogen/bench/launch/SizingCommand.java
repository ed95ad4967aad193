package org.morphogen.bench.launch;

import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.morphogen.bench.measure.Result;
import org.morphogen.bench.measure.Spread;
import org.morphogen.bench.sizing.SimulatedCrowd;
import org.morphogen.bench.sizing.SimulatedServer;
import org.morphogen.bench.sizing.SimulatedState;
import org.morphogen.failure.FailureReason;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code morphogen bench sizing}: simulates crowds at a server of a given speed. */
@Command(
        name = "sizing",
        description = {
            "Simulates wallets at one node, with its real scheduler on a virtual clock. Measures nothing.",
            "Each iteration is one small wave. The defaults are mainnet, and a guess at a server with 96 cores and GFNI."
        },
        mixinStandardHelpOptions = true)
final class SizingCommand implements Callable<Integer> {
    private static final int TABLES = 5;
    private static final int LONE_WAVES = 9;

    @Option(
            names = "--wallets",
            paramLabel = "N",
            split = ",",
            defaultValue = "2000,4000,6000,8000",
            description = "Sizes of the crowds (${DEFAULT-VALUE}).")
    private List<Integer> crowds = List.of();

    @Option(
            names = "--tables",
            paramLabel = "GB",
            split = ",",
            defaultValue = "0.8,26.3,5.4,87,21.2",
            description = "Account branches, account groups, slot branches, slot groups and code (${DEFAULT-VALUE}).")
    private List<Double> tables = List.of();

    @Option(
            names = "--bandwidth",
            paramLabel = "GB",
            defaultValue = "350",
            description = "The GB that the server scans in a second with one key (${DEFAULT-VALUE}).")
    private double bandwidth;

    @Option(
            names = "--arithmetic",
            paramLabel = "GB",
            defaultValue = "34000",
            description =
                    "The GB that it scans in a second when saturated, times the keys of a row; some 350 for each core (${DEFAULT-VALUE}).")
    private double arithmetic;

    @Option(
            names = "--greedy",
            paramLabel = "N",
            defaultValue = "0",
            description = "Further callers that each keep eight queries open.")
    private int greedy;

    @Option(names = "--no-folds", description = "Wallets use no folds, as at a GPU.")
    private boolean withoutFolds;

    @Mixin
    private ReportOptions report = new ReportOptions(2000);

    @Override
    public Integer call() throws IOException {
        check();
        SimulatedServer server = new SimulatedServer(bandwidth, arithmetic);
        SimulatedState state = new SimulatedState(tables, server, !withoutFolds);
        double lone = new SimulatedCrowd(state, server).run(1, LONE_WAVES).medianSeconds();
        List<Result> results = new ArrayList<>();
        for (int wallets : crowds) {
            SimulatedCrowd.Outcome outcome =
                    new SimulatedCrowd(state, server).besideGreedy(greedy).run(wallets, report.rounds());
            results.add(Result.ratio(
                    wallets + " wallets, simulated: a small wave's p99",
                    Spread.of(List.of(outcome.p99Seconds() / lone)),
                    Optional.empty(),
                    detail(outcome)));
        }
        report.show(String.format(Locale.ROOT, "a lone small wave, simulated: %.2f s", lone), results);
        return 0;
    }

    private void check() {
        if (tables.size() != TABLES) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "--tables needs five sizes in GB, separated by commas: account branches, account groups, slot branches, slot groups and code.");
        }
        tables.forEach(size -> requireWithin("--tables", size, 0.001, 1000));
        crowds.forEach(wallets -> requireWithin("--wallets", wallets, 1, 100_000));
        requireWithin("--bandwidth", bandwidth, 1, 10_000);
        requireWithin("--arithmetic", arithmetic, 10, 1_000_000);
        requireWithin("--greedy", greedy, 0, 64);
    }

    private static void requireWithin(String option, double value, double min, int max) {
        if (!(value >= min && value <= max)) {
            throw FailureReason.SETTINGS_INVALID.because(option + " must be "
                    + BigDecimal.valueOf(min).stripTrailingZeros().toPlainString() + " to " + max + ".");
        }
    }

    private static String detail(SimulatedCrowd.Outcome outcome) {
        return Double.isInfinite(outcome.p99Seconds())
                ? "the queue overflows"
                : String.format(
                        Locale.ROOT,
                        "%.2f s; median %.2f s; scanning %.2f of the time",
                        outcome.p99Seconds(),
                        outcome.medianSeconds(),
                        outcome.busy());
    }
}
