package org.morphogen.bench.launch;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.ToLongFunction;
import org.morphogen.bench.follow.FollowChainBench;
import org.morphogen.bench.follow.TokenBalances;
import org.morphogen.bench.measure.Iterations;
import org.morphogen.bench.measure.Result;
import org.morphogen.bench.scan.CarouselBench;
import org.morphogen.bench.scan.RandomMatrix;
import org.morphogen.node.EngineChoice;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.server.disk.WorkFolder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code morphogen bench wallet}: measures how long a wallet waits for a token's balance. */
@Command(
        name = "wallet",
        description = {
            "A token's balance through the gateway and its EVM, from two parties of real processes.",
            "Each iteration is the first call at a new block, of a contract that was called before.",
            "Both parties run on this machine, so the baseline scans the tables of both.",
            "Needs Node.js 20 or newer."
        },
        mixinStandardHelpOptions = true)
final class WalletCommand implements Callable<Integer> {
    private static final int WAYS = 3;
    private static final int ROW_BYTES = 4096;
    private static final int WARM_UPS = 3;

    @Option(names = "--accounts", defaultValue = "4000000", description = "Accounts in the state (${DEFAULT-VALUE}).")
    private int accounts;

    @Option(names = "--slots", defaultValue = "4000000", description = "Storage slots in the state (${DEFAULT-VALUE}).")
    private int slots;

    @Mixin
    private ReportOptions report = new ReportOptions();

    @Override
    public Integer call() throws Exception {
        Path folder = Files.createTempDirectory("morphogen-bench-");
        List<Long> scans = new ArrayList<>();
        List<TokenBalances.Times> times = new ArrayList<>();
        try (FollowChainBench bench = new FollowChainBench(folder.resolve("cluster"), accounts, slots, 0, 1, true);
                TokenBalances balances = bench.tokenBalances(folder.resolve("gateway"))) {
            measure(bench.scannedBytes(), balances, scans, times);
        } finally {
            WorkFolder.remove(folder);
        }
        report.show(
                "a bare scan of both parties' tables, one query, in this process",
                List.of(
                        result("a token's balance from both parties", scans, times, TokenBalances.Times::parties),
                        result(
                                "the same beside 100 bad requests a second",
                                scans,
                                times,
                                TokenBalances.Times::disturbed),
                        result("the same call again, without a lookup", scans, times, TokenBalances.Times::again)));
        return 0;
    }

    private void measure(long bytes, TokenBalances balances, List<Long> scans, List<TokenBalances.Times> times)
            throws Exception {
        int threads = Runtime.getRuntime().availableProcessors();
        ScanEngine engine = EngineChoice.AUTO.open(0);
        CarouselBench.Load load = new CarouselBench.Load(WAYS, ROW_BYTES, 1, bytes, threads, 1);
        try (RandomMatrix matrix = load.matrix(engine);
                CarouselBench.SingleQueryScans bare =
                        new CarouselBench.SingleQueryScans(matrix, load, threads, engine)) {
            for (int round = -WARM_UPS; round < report.rounds(); round++) {
                TokenBalances.Times all = balances.atNextBlocks();
                long begin = System.nanoTime();
                bare.scan();
                if (round >= 0) {
                    scans.add(System.nanoTime() - begin);
                    times.add(all);
                }
            }
        }
    }

    private static Result result(
            String what, List<Long> scans, List<TokenBalances.Times> times, ToLongFunction<TokenBalances.Times> which) {
        Iterations rounds =
                new Iterations(scans, times.stream().mapToLong(which).boxed().toList());
        return Result.ratio(
                what,
                rounds.subjectInBaselines(),
                Optional.empty(),
                String.format(
                        Locale.ROOT,
                        "%.0f ms; bare scan %.0f ms",
                        rounds.subjectMillis().median(),
                        rounds.baselineMillis().median()));
    }
}
