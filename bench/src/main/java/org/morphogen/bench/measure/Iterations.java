package org.morphogen.bench.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/**
 * The times of a benchmark's subject, which is what it measures, and of the baseline with which it is compared. Both
 * ran alternately, so that other load on the machine affects both.
 *
 * @param baselineNanos time of the baseline in each round
 * @param subjectNanos time of the subject in each round
 */
public record Iterations(List<Long> baselineNanos, List<Long> subjectNanos) {
    public Iterations {
        baselineNanos = List.copyOf(baselineNanos);
        subjectNanos = List.copyOf(subjectNanos);
        if (baselineNanos.isEmpty() || baselineNanos.size() != subjectNanos.size()) {
            throw new IllegalArgumentException(
                    "iterations: the baseline and the subject need the same number, at least one");
        }
    }

    /**
     * Runs the baseline and the subject alternately: {@code warmUps} rounds without measuring, then {@code rounds}
     * measured ones.
     */
    public static Iterations run(int warmUps, int rounds, Callable<?> baseline, Callable<?> subject) throws Exception {
        List<Long> baselines = new ArrayList<>();
        List<Long> subjects = new ArrayList<>();
        for (int round = -warmUps; round < rounds; round++) {
            long baselineNanos = time(baseline);
            long subjectNanos = time(subject);
            if (round >= 0) {
                baselines.add(baselineNanos);
                subjects.add(subjectNanos);
            }
        }
        return new Iterations(baselines, subjects);
    }

    /**
     * Returns how many times as fast as the baseline the subject is, over all rounds. {@code work} is how many times as
     * much work the subject does.
     */
    public Spread ratio(double work) {
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round < baselineNanos.size(); round++) {
            ratios.add(work * baselineNanos.get(round) / subjectNanos.get(round));
        }
        return Spread.of(ratios);
    }

    /** Returns the subject's times as multiples of the baseline's median time. */
    public Spread subjectInBaselines() {
        Spread subject = subjectMillis();
        double baseline = baselineMillis().median();
        return new Spread(subject.least() / baseline, subject.median() / baseline, subject.most() / baseline);
    }

    /** Returns how much longer the subject took than the baseline just before it, which cancels the machine's drift. */
    public Spread addedMillis() {
        return millis(IntStream.range(0, subjectNanos.size())
                .mapToObj(round -> subjectNanos.get(round) - baselineNanos.get(round))
                .toList());
    }

    public Spread baselineMillis() {
        return millis(baselineNanos);
    }

    public Spread subjectMillis() {
        return millis(subjectNanos);
    }

    private static Spread millis(List<Long> nanos) {
        return Spread.of(nanos.stream().map(each -> each / 1e6).toList());
    }

    private static long time(Callable<?> work) throws Exception {
        long before = System.nanoTime();
        work.call();
        return Math.max(1, System.nanoTime() - before);
    }
}
