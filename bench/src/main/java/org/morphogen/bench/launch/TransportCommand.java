package org.morphogen.bench.launch;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.morphogen.bench.measure.Goal;
import org.morphogen.bench.measure.Iterations;
import org.morphogen.bench.measure.Result;
import org.morphogen.bench.transport.TransportBench;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.settings.ByteSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code morphogen bench transport}: measures how a new generation comes to the nodes. */
@Command(
        name = "transport",
        description = "A new generation to 4 nodes, 2 replicas, from a coordinator that sends 400 Mbit/s.",
        mixinStandardHelpOptions = true)
final class TransportCommand implements Callable<Integer> {
    private static final Goal GOAL_TIME = Goal.atMost(0.55);
    private static final Goal GOAL_SENT = Goal.atMost(1.05);
    /** With less, the last parts weigh too much. */
    private static final long GOAL_BYTES = 1L << 30;

    @Option(names = "--memory", defaultValue = "1GiB", description = "Matrix size (${DEFAULT-VALUE}).")
    private String memory = "";

    @Mixin
    private ReportOptions report = new ReportOptions(1);

    @Override
    public Integer call() throws Exception {
        long bytes = ByteSize.parse(memory).bytes();
        Path folder = Files.createTempDirectory("morphogen-bench-");
        try (TransportBench bench = new TransportBench(folder, bytes)) {
            Iterations rounds = bench.run(report.rounds());
            String times = String.format(
                    Locale.ROOT,
                    "%.1f s; whole files from the coordinator alone %.1f s",
                    rounds.subjectMillis().median() / 1e3,
                    rounds.baselineMillis().median() / 1e3);
            report.show(
                    "each node taking whole files from the coordinator",
                    List.of(
                            Result.ratio(
                                    memory + " to 4 nodes, time",
                                    rounds.subjectInBaselines(),
                                    goal(bytes, GOAL_TIME),
                                    times),
                            Result.ratio(
                                    memory + " to 4 nodes, sent by the coordinator",
                                    bench.sent(),
                                    goal(bytes, GOAL_SENT),
                                    "times the matrix; whole files: 2.00")));
        } finally {
            WorkFolder.remove(folder);
        }
        return 0;
    }

    private static Optional<Goal> goal(long bytes, Goal goal) {
        return bytes >= GOAL_BYTES ? Optional.of(goal) : Optional.empty();
    }
}
