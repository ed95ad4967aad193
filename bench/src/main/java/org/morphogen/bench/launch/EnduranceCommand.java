package org.morphogen.bench.launch;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.morphogen.bench.endurance.EnduranceBench;
import org.morphogen.bench.endurance.Inputs;
import org.morphogen.bench.endurance.Outcome;
import org.morphogen.bench.endurance.SamplePlot;
import org.morphogen.bench.endurance.Scenario;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.failure.FailureReason;
import org.morphogen.runtime.disk.WorkFolder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "endurance",
        description = {
            "What a party on default settings writes and keeps while it follows days of blocks.",
            "Exits with code 1 if a read fails, a table overflows, or a session or the leader is lost. Needs Linux."
        },
        mixinStandardHelpOptions = true)
final class EnduranceCommand implements Callable<Integer> {
    private static final int MIN_ACCOUNTS = 10_000;
    private static final int MIN_BLOCKS = 50;
    private static final int MAX_BLOCKS = 1_000_000;

    @Parameters(
            paramLabel = "SCENARIO",
            arity = "0..1",
            defaultValue = "nine-days",
            description = {
                "nine-days (the default): 65,000 small blocks, with both parties and a gateway.",
                "growth: a sixteenth of Hoodi grows by a quarter in 2,000 blocks.",
                "catch-up: a sixteenth of mainnet starts 1,000 blocks behind on a slow disk, and backs up. Needs cc.",
                "hoodi: all of Hoodi's accounts and slots, and 100 blocks. Needs 24 GiB of memory and 45 GB of disk."
            })
    private String name = "";

    @Option(names = "--blocks", paramLabel = "N", description = "Follow this many blocks instead.")
    private Optional<Integer> blocks = Optional.empty();

    @Option(
            names = "--divide",
            paramLabel = "N",
            defaultValue = "1",
            description = "Divide the state and each block's writes by N.")
    private int divisor;

    @Option(
            names = "--launcher",
            paramLabel = "FILE",
            description = "Measure the built release that this script starts.")
    private Optional<Path> launcher = Optional.empty();

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description =
                    "Keep snapshot and blocks in this folder for later runs, and the last run's data, logs and heap"
                            + " histograms.")
    private Optional<Path> keep = Optional.empty();

    @Option(
            names = "--prepare",
            description = "Only generate the snapshot and blocks in the --keep folder, for later runs.")
    private boolean prepareOnly;

    @Option(names = "--plot", paramLabel = "FILE", description = "Also plot each process over the blocks, as SVG.")
    private Optional<Path> plot = Optional.empty();

    @Mixin
    private ReportOptions report = new ReportOptions(1);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Scenario scenario = scenario();
        Path release = launcher.orElseGet(ClusterPlan::ownLauncher).toAbsolutePath();
        require(
                Files.isRegularFile(release) && Files.isExecutable(release),
                "--launcher: " + release + " is not an executable file.");
        require(keep.isPresent() || !prepareOnly, "--prepare needs --keep DIR.");
        require(report.rounds() == 1, "--iterations: a scenario runs once. Use --blocks for a longer run.");
        Path folder = keep.isPresent() ? keep.get().toAbsolutePath() : Files.createTempDirectory("morphogen-bench-");
        // The path becomes part of JVM options and of LD_PRELOAD, which have no quoting.
        require(
                !folder.toString().matches(".*[\\s:\"].*"),
                "Use --keep to choose a folder whose path has no spaces, colons or quotes.");
        try {
            Inputs inputs = Inputs.prepare(scenario, release, folder, report::progress);
            report.progress(String.format(
                    Locale.ROOT, "%,.0f MB of rows in %d chunks", inputs.rowBytes() / 1e6, inputs.chunks()));
            if (prepareOnly) {
                return 0;
            }
            Path run = folder.resolve("last-endurance-run");
            WorkFolder.remove(run);
            try (EnduranceBench bench = new EnduranceBench(scenario, inputs, release, run, report::progress)) {
                return show(bench.run());
            }
        } finally {
            if (keep.isEmpty()) {
                WorkFolder.remove(folder);
            }
        }
    }

    private Scenario scenario() {
        List<String> names = Scenario.ALL.stream().map(Scenario::name).toList();
        require(
                names.contains(name),
                "There is no scenario " + name + ". Choose one of " + String.join(", ", names) + ".");
        Scenario whole = Scenario.ALL.get(names.indexOf(name));
        int maxDivisor = whole.accounts() / MIN_ACCOUNTS;
        require(divisor >= 1 && divisor <= maxDivisor, "--divide must be from 1 to " + maxDivisor + ".");
        int count = blocks.orElse(whole.blocks());
        require(
                count >= MIN_BLOCKS && count <= MAX_BLOCKS,
                "--blocks must be from " + MIN_BLOCKS + " to " + MAX_BLOCKS + ".");
        return whole.dividedBy(divisor).withBlocks(count);
    }

    private int show(Outcome outcome) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        outcome.events().forEach(out::println);
        outcome.faults().forEach(fault -> out.println("FAULT at " + fault));
        if (outcome.samples().size() > 1) {
            EnduranceResults results = new EnduranceResults(outcome);
            out.println(results.table());
            report.show("what each line names", results.results());
            if (plot.isPresent()) {
                Files.writeString(plot.get(), SamplePlot.svg(outcome.samples()));
            }
        }
        out.flush();
        return outcome.faults().isEmpty() ? 0 : 1;
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw FailureReason.SETTINGS_INVALID.because(otherwise);
        }
    }
}
