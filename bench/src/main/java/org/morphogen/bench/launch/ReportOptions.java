package org.morphogen.bench.launch;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.morphogen.bench.measure.Machine;
import org.morphogen.bench.measure.Report;
import org.morphogen.bench.measure.Result;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command line options that all benchmarks share: the number of iterations, and files for the results. */
final class ReportOptions {
    private static final int FEW_ROUNDS = 7;

    @Option(
            names = "--iterations",
            paramLabel = "<iterations>",
            description = "Measured iterations (${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--json", description = "Also write the results to this file, as JSON.")
    private Optional<Path> json = Optional.empty();

    @Option(names = "--svg", description = "Also write a plot to this file, as SVG.")
    private Optional<Path> svg = Optional.empty();

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init")
    private CommandSpec command;

    private final long begin = System.nanoTime();

    ReportOptions() {
        this(FEW_ROUNDS);
    }

    /** Creates the options of a benchmark that measures this many iterations unless the user says otherwise. */
    ReportOptions(int rounds) {
        this.rounds = rounds;
    }

    /** Returns the number of measured iterations, at least 1. */
    int rounds() {
        return Math.max(1, rounds);
    }

    /** Tells how far a long benchmark has got, and when. */
    void progress(String text) {
        Duration spent = Duration.ofNanos(System.nanoTime() - begin);
        command.commandLine()
                .getErr()
                .printf(Locale.ROOT, "%d:%02d %s%n", spent.toMinutes(), spent.toSecondsPart(), text)
                .flush();
    }

    void show(String baseline, List<Result> results) throws IOException {
        String typed = String.join(
                " ", command.commandLine().getParent().getParseResult().originalArgs());
        Report report = new Report("morphogen bench " + typed, baseline, Machine.here(), results);
        report.print(new PrintWriter(command.commandLine().getOut(), true));
        if (json.isPresent()) {
            report.writeJson(json.get());
        }
        if (svg.isPresent()) {
            report.writeSvg(svg.get());
        }
    }
}
