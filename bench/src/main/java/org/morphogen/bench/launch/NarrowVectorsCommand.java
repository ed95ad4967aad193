package org.morphogen.bench.launch;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.morphogen.bench.measure.Goal;
import org.morphogen.bench.measure.Iterations;
import org.morphogen.bench.measure.Result;
import org.morphogen.bench.scan.CarouselBench;
import org.morphogen.node.EngineChoice;
import org.morphogen.node.engine.NativeEngine;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.node.engine.VectorEngine;
import org.morphogen.settings.ByteSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code morphogen bench narrow}: measures the kernel that ARM64 runs, as compiled for this machine. */
@Command(
        name = "narrow",
        description = "The native engine against the vector engine, both with vectors of 128 bits, on one thread.",
        mixinStandardHelpOptions = true)
final class NarrowVectorsCommand implements Callable<Integer> {
    private static final int VECTOR_BYTES = 16;
    private static final int ROW_BYTES = 256;
    private static final int MANY_KEYS = 64;
    private static final Goal GOAL = Goal.atLeast(3);

    @Option(names = "--keys", split = ",", defaultValue = "1,8,64", description = "Batch sizes.")
    private List<Integer> keys = List.of();

    @Option(names = "--memory", defaultValue = "256MiB", description = "Matrix size (${DEFAULT-VALUE}).")
    private String memory = "";

    @Mixin
    private ReportOptions report = new ReportOptions();

    @Override
    public Integer call() throws Exception {
        ScanEngine narrow = ((NativeEngine) EngineChoice.NATIVE.open(0)).with128BitVectors();
        List<Result> results = new ArrayList<>();
        for (int batch : keys) {
            CarouselBench.Load load = new CarouselBench.Load(
                    1, ROW_BYTES, batch, ByteSize.parse(memory).bytes(), 1, report.rounds());
            Iterations rounds = CarouselBench.engines(load, new VectorEngine(VECTOR_BYTES), narrow);
            String detail = String.format(
                    Locale.ROOT,
                    "%.1f ms, vector %.1f ms",
                    rounds.subjectMillis().median(),
                    rounds.baselineMillis().median());
            results.add(Result.ratio(
                    batch + " keys", rounds.ratio(1), Optional.of(GOAL).filter(_ -> batch == MANY_KEYS), detail));
        }
        report.show("the vector engine's speed at the same width", results);
        return 0;
    }
}
