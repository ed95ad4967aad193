package org.morphogen.bench.crowd;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.morphogen.bench.crowd.Tally.TimedWave;
import org.morphogen.failure.FailureReason;

/**
 * What a closed loop has completed. Failed waves do not count.
 *
 * @param wallets how many would send as many waves, if each took half an hour for the script
 * @param slowdown the waves' time over that of lone waves of the same shapes
 */
public record Throughput(int waves, double wallets, double meanWaveSeconds, double slowdown) {
    /** Counts the waves that ended between two readings of {@link System#nanoTime}. */
    static Throughput of(List<TimedWave> all, long from, long to, Script script, Map<String, Double> loneNanos) {
        List<TimedWave> completed = all.stream()
                .filter(wave -> wave.end() - from >= 0 && wave.end() - to < 0 && Double.isFinite(wave.nanos()))
                .toList();
        if (completed.isEmpty()) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "No wave was completed in that time. Raise --seconds and --overload-seconds, or lower --wallets.");
        }
        double nanos = completed.stream().mapToDouble(TimedWave::nanos).sum();
        double alone = completed.stream()
                .mapToDouble(wave -> Objects.requireNonNull(loneNanos.get(wave.shape())))
                .sum();
        double halfHours = (double) completed.size() / script.waves().size();
        double wallets = halfHours * Script.LENGTH.toNanos() / (to - from);
        return new Throughput(completed.size(), wallets, nanos / completed.size() / 1e9, nanos / alone);
    }
}
