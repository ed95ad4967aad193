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
import org.morphogen.bench.measure.Result;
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
                    + " in a small state on a home connection. Repeat it to report several files."
                    + " docs/input-files.md has the format.")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--sample",
            paramLabel = "N",
            description =
                    "Replay only N transactions other than transfers and approvals, and a quarter as many of those,"
                            + " evenly spaced in each file.")
    private Optional<Integer> sample = Optional.empty();

    @Option(names = "--plot", paramLabel = "FILE", description = "Draw the replayed transactions' waves, as SVG.")
    private Optional<Path> plot = Optional.empty();

    boolean isWanted() {
        return !files.isEmpty() || sample.isPresent() || plot.isPresent();
    }

    /** Returns the exit code. */
    int run(Optional<Path> against, Fork fork, Duration timeout, ReportOptions report)
            throws IOException, InterruptedException, ExecutionException {
        require(!files.isEmpty(), "--sample and --plot need --transactions FILE.");
        require(sample.orElse(1) >= 1, "--sample must be at least 1.");
        require(
                plot.stream()
                        .allMatch(one -> Files.isDirectory(one.toAbsolutePath().resolveSibling("."))),
                "--plot must be in a folder that exists.");
        List<List<RecordedTransaction>> recorded =
                files.stream().map(TransactionFile::read).toList();
        GatewayBuild own = GatewayBuild.of(ClusterPlan.ownLauncher());
        Optional<GatewayBuild> other = against.isEmpty()
                ? Optional.empty()
                : Optional.of(GatewayBuild.of(against.get().toAbsolutePath()));
        List<Replayed> replayed = new ArrayList<>();
        List<Result> rows = new ArrayList<>();
        for (int i = 0; i < files.size(); i++) {
            // Each file gets its own parties, since an account's code may differ between them.
            try (WorkFolder folder = WorkFolder.in(Path.of(System.getProperty("java.io.tmpdir")), "morphogen-bench-");
                    ReplayBench bench = new ReplayBench(folder.path(), recorded.get(i), fork, timeout)) {
                report.progress("the parties are ready");
                List<Replayed> ofFile = new ArrayList<>();
                for (RecordedTransaction one :
                        RecordedTransaction.sample(recorded.get(i), sample.orElse(Integer.MAX_VALUE))) {
                    ofFile.add(bench.replay(one, own, other));
                    report.progress(WalletReplayResults.brief(ofFile.getLast()));
                }
                rows.addAll(new WalletReplayResults(ofFile)
                        .of(String.valueOf(files.get(i).getFileName())));
                replayed.addAll(ofFile);
            }
        }
        WalletReplayResults results = new WalletReplayResults(replayed);
        report.show("all transactions of a group; the fork is " + fork.name().toLowerCase(Locale.ROOT), rows);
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
