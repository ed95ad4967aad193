package org.morphogen.bench.launch;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.morphogen.bench.measure.Spread;
import org.morphogen.bench.scan.CarouselBench;
import org.morphogen.bench.scan.RandomMatrix;
import org.morphogen.bench.wallet.Line;
import org.morphogen.bench.wallet.WalletBench;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.node.EngineChoice;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.server.disk.WorkFolder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code morphogen bench wallet}: measures how long a wallet waits, and what it costs the parties. */
@Command(
        name = "wallet",
        description = {
            "A wallet's journeys on real contracts, through the gateway and two parties of real processes.",
            "Blocks follow Osaka's rules; the session is then repeated with Amsterdam's access lists.",
            "Both parties run on this machine, so the baseline, a pass, scans the tables of both.",
            "Needs a checkout, Node.js 20 or newer with npm, and some 130 bytes of memory and 300 of disk for each leaf."
        },
        mixinStandardHelpOptions = true)
final class WalletCommand implements Callable<Integer> {
    private static final int WAYS = 3;
    private static final int ROW_BYTES = 4096;
    /** Far more than any cache. A pass scans it several times, since the parties take most of the memory. */
    private static final long MAX_MATRIX_BYTES = 2L << 30;

    private static final int PASSES = 3;
    private static final int LEAST_LEAVES = 50_000;
    private static final int MAX_MINUTES = 600;

    @Option(
            names = "--leaves",
            defaultValue = "100000000",
            description = "Accounts and slots in the state (${DEFAULT-VALUE}).")
    private int leaves;

    @Option(
            names = "--minutes",
            defaultValue = "30",
            description = "Minutes of chain in the wallet's session (${DEFAULT-VALUE}).")
    private int minutes;

    @Option(
            names = "--line",
            paramLabel = "DOWN,UP,RTT",
            description = {
                "Put a line between the gateway and both parties: Mbit/s and milliseconds, such as 50,10,40.",
                "The goals in passes are those for loopback."
            })
    private Optional<String> line = Optional.empty();

    @Option(
            names = "--against",
            paramLabel = "LAUNCHER",
            description = "Also run each journey once with the gateway of this other build.")
    private Optional<Path> against = Optional.empty();

    @Option(
            names = "--against-minutes",
            paramLabel = "N",
            description = "Stop the other build's session after N minutes, and count its last refresh for the rest.")
    private int againstMinutes = MAX_MINUTES;

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description = "Keep the state there for later runs; on the file system of temporary files.")
    private Optional<Path> keep = Optional.empty();

    @Mixin
    private ReportOptions report = new ReportOptions(3);

    @Override
    public Integer call() throws Exception {
        if (leaves < LEAST_LEAVES || minutes < 1 || minutes > MAX_MINUTES) {
            throw new IllegalArgumentException(
                    "--leaves must be at least " + LEAST_LEAVES + ", and --minutes 1 to " + MAX_MINUTES + ".");
        }
        Optional<Line> shaped = line.map(Line::parse);
        Path folder = Files.createTempDirectory("morphogen-bench-");
        WalletBench.Costs own = new WalletBench.Costs(ClusterPlan.ownLauncher());
        Optional<WalletBench.Costs> other = against.map(launcher -> new WalletBench.Costs(launcher.toAbsolutePath()));
        WalletBench.Costs withAccessLists = new WalletBench.Costs(ClusterPlan.ownLauncher());
        List<Double> passes = new ArrayList<>();
        long passBytes;
        try (WalletBench bench = new WalletBench(folder, keep.orElse(folder), leaves, shaped)) {
            passBytes = bench.passBytes();
            measure(bench, own, other, passes);
            bench.session(withAccessLists, minutes, 0, true);
        } finally {
            WorkFolder.remove(folder);
        }
        double pass = Spread.of(passes).median();
        report.show(
                String.format(
                        Locale.ROOT,
                        "a pass: a bare scan of both parties' tables of accounts and slots, %.1f GB in %.0f ms%s",
                        passBytes / 1e9,
                        pass / 1e6,
                        shaped.map(one -> "; the line has " + one.text()).orElse("")),
                new WalletResults(own, withAccessLists, other, pass, passBytes).all());
        return 0;
    }

    private void measure(
            WalletBench bench, WalletBench.Costs own, Optional<WalletBench.Costs> other, List<Double> passes)
            throws Exception {
        int threads = Runtime.getRuntime().availableProcessors();
        ScanEngine engine = EngineChoice.AUTO.open(0);
        CarouselBench.Load load =
                new CarouselBench.Load(WAYS, ROW_BYTES, 1, Math.min(MAX_MATRIX_BYTES, bench.passBytes()), threads, 1);
        try (RandomMatrix matrix = load.matrix(engine);
                CarouselBench.SingleQueryScans bare =
                        new CarouselBench.SingleQueryScans(matrix, load, threads, engine)) {
            long scans = Math.ceilDiv(bench.passBytes(), matrix.bytes());
            for (int round = 0; round < report.rounds(); round++) {
                bench.journeys(own);
                for (int i = -1; i < PASSES; i++) {
                    long begin = System.nanoTime();
                    for (int scan = 0; scan < scans; scan++) {
                        bare.scan();
                    }
                    if (i >= 0) {
                        passes.add((double) (System.nanoTime() - begin) * bench.passBytes() / (scans * matrix.bytes()));
                    }
                }
            }
        }
        if (other.isPresent()) {
            bench.journeys(other.get());
        }
        bench.session(own, minutes, 0, false);
        if (other.isPresent()) {
            int played = Math.clamp(againstMinutes, 1, minutes);
            bench.session(other.get(), played, minutes - played, false);
        }
    }
}
