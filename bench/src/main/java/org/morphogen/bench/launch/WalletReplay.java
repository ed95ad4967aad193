package org.morphogen.bench.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.morphogen.bench.wallet.Fork;
import org.morphogen.bench.wallet.GatewayBuild;
import org.morphogen.bench.wallet.RecordedTransaction;
import org.morphogen.bench.wallet.ReplayBench;
import org.morphogen.bench.wallet.Replayed;
import org.morphogen.bench.wallet.TransactionFile;
import org.morphogen.bench.wallet.WavePlot;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.failure.FailureReason;
import org.morphogen.runtime.disk.WorkFolder;
import picocli.CommandLine.Option;

/** The part of {@code morphogen bench wallet} that replays real transactions. */
final class WalletReplay {
    @Option(
            names = "--transactions",
            paramLabel = "FILE",
            description = "Instead of the journeys, have a new wallet estimate each real transaction of this file,"
                    + " in a small state on a home connection. docs/performance.md has the format.")
    private Optional<Path> file = Optional.empty();

    @Option(
            names = "--sample",
            paramLabel = "N",
            description =
                    "Replay only N transactions other than transfers and approvals, and a quarter as many of those,"
                            + " evenly spaced in the file.")
    private Optional<Integer> sample = Optional.empty();

    @Option(names = "--plot", paramLabel = "FILE", description = "Draw the replayed transactions' waves, as SVG.")
    private Optional<Path> plot = Optional.empty();

    boolean isWanted() {
        return file.isPresent() || sample.isPresent() || plot.isPresent();
    }

    /** Returns the exit code. */
    int run(Optional<Path> against, Fork fork, Duration timeout, ReportOptions report)
            throws IOException, InterruptedException, ExecutionException {
        require(file.isPresent(), "--sample and --plot need --transactions FILE.");
        require(sample.orElse(1) >= 1, "--sample must be at least 1.");
        require(
                plot.stream()
                        .allMatch(one -> Files.isDirectory(one.toAbsolutePath().resolveSibling("."))),
                "--plot must be in a folder that exists.");
        List<RecordedTransaction> all = TransactionFile.read(file.orElseThrow());
        GatewayBuild own = GatewayBuild.of(ClusterPlan.ownLauncher());
        Optional<GatewayBuild> other = against.isEmpty()
                ? Optional.empty()
                : Optional.of(GatewayBuild.of(against.get().toAbsolutePath()));
        List<Replayed> replayed = new ArrayList<>();
        try (WorkFolder folder = WorkFolder.in(Path.of(System.getProperty("java.io.tmpdir")), "morphogen-bench-");
                ReplayBench bench = new ReplayBench(folder.path(), all, fork, timeout)) {
            report.progress("the parties are ready");
            for (RecordedTransaction one : RecordedTransaction.sample(all, sample.orElse(Integer.MAX_VALUE))) {
                replayed.add(bench.replay(one, own, other));
                report.progress(WalletReplayResults.brief(replayed.getLast()));
            }
        }
        WalletReplayResults results = new WalletReplayResults(replayed);
        report.show("all transactions of a group; the fork is " + fork.name().toLowerCase(Locale.ROOT), results.all());
        if (plot.isPresent()) {
            Files.writeString(plot.get(), new WavePlot(results.complete(false)).svg());
        }
        return results.problems().isEmpty() ? 0 : 1;
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw FailureReason.SETTINGS_INVALID.because(message);
        }
    }
}
