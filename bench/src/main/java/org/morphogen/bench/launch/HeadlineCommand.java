package org.morphogen.bench.launch;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.morphogen.bench.headline.DesignTargets;
import org.morphogen.bench.headline.Headline;
import org.morphogen.bench.measure.Machine;
import org.morphogen.bench.measure.Report;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.EngineChoice;
import org.morphogen.node.engine.ScanEngine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code morphogen bench headline}: runs the benchmarks behind the README's figures. */
@Command(
        name = "headline",
        description = {
            "Runs the servers' main benchmarks in turn, and sets their figures against the design's targets.",
            "Writes each one's JSON and plot, and all figures as figures.txt. It takes some ten minutes on two"
                    + " cores, and runs two nodes of 2.5 GB each."
        },
        mixinStandardHelpOptions = true)
final class HeadlineCommand implements Callable<Integer> {
    @Option(
            names = "--out",
            paramLabel = "FOLDER",
            defaultValue = "target/headline",
            description = "Where the files go, replacing those of an earlier run (${DEFAULT-VALUE}).")
    private Path out = Path.of("");

    @Option(names = "--trial", description = "Use tiny sizes, to see that everything runs. The figures mean nothing.")
    private boolean trial;

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec command;

    @Override
    public Integer call() throws IOException {
        clearFolder();
        String engineName = fastestEngine();
        Map<Headline, Report> reports = new EnumMap<>(Headline.class);
        for (Headline benchmark : Headline.values()) {
            command.commandLine()
                    .getErr()
                    .printf(
                            Locale.ROOT,
                            "%d of %d: %s%n",
                            reports.size() + 1,
                            Headline.values().length,
                            benchmark.fileName())
                    .flush();
            int code = run(benchmark, engineName);
            if (code != 0) {
                return code;
            }
            reports.put(benchmark, record(benchmark.fileName(), reportOf(benchmark, engineName)));
        }
        Report targets = new Report(
                "morphogen bench headline" + (trial ? " --trial" : ""),
                "the design's targets",
                Machine.here(),
                new DesignTargets(benchmark -> Objects.requireNonNull(reports.get(benchmark))).results());
        record("targets", targets).print(command.commandLine().getOut());
        command.commandLine().getOut().println("The figures and plots are in " + out + ".");
        return 0;
    }

    /** The targets are stated for CPUs; {@code bench gpu} measures a card. */
    private static String fastestEngine() {
        try (ScanEngine engine = EngineChoice.CPU.open(0)) {
            return engine.name();
        }
    }

    /** After a failure, an earlier run's files must not pass for this one's. */
    private void clearFolder() {
        try {
            Files.createDirectories(out);
            for (Headline benchmark : Headline.values()) {
                deleteFiles(benchmark.fileName());
            }
            deleteFiles("targets");
            Files.writeString(figures(), "");
        } catch (IOException e) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "--out: cannot write into " + out + ". Name a folder that you may write to.");
        }
    }

    private void deleteFiles(String name) throws IOException {
        Files.deleteIfExists(json(name));
        Files.deleteIfExists(svg(name));
    }

    private int run(Headline benchmark, String engineName) {
        List<String> arguments = new ArrayList<>(benchmark.arguments(engineName, trial));
        arguments.add("--json=" + json(benchmark.fileName()));
        return Main.commandLine()
                .setOut(command.commandLine().getOut())
                .setErr(command.commandLine().getErr())
                .execute(arguments.toArray(String[]::new));
    }

    /** Reads the report that the benchmark has written, and drops the local path of --json from its command line. */
    private Report reportOf(Headline benchmark, String engineName) throws IOException {
        Report report = Report.readJson(json(benchmark.fileName()));
        String typed = "morphogen bench " + String.join(" ", benchmark.arguments(engineName, trial));
        return new Report(typed, report.baseline(), report.machine(), report.results());
    }

    private Report record(String name, Report report) throws IOException {
        report.writeJson(json(name));
        report.writeSvg(svg(name));
        StringWriter text = new StringWriter();
        report.print(new PrintWriter(text));
        Files.writeString(figures(), text + "\n", StandardOpenOption.APPEND);
        return report;
    }

    private Path json(String name) {
        return out.resolve(name + ".json");
    }

    private Path svg(String name) {
        return out.resolve(name + ".svg");
    }

    private Path figures() {
        return out.resolve("figures.txt");
    }
}
