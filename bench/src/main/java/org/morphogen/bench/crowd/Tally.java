package org.morphogen.bench.crowd;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.morphogen.bench.crowd.Script.Sent;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.QueryRequest;

/** What the wallets of one crowd have met. Thread-safe. */
final class Tally {
    private static final int MAX_SAMPLES = 16;

    private final List<TimedWave> waves = new ArrayList<>();
    private final List<Sample> samples = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private Optional<String> firstFailure = Optional.empty();
    private int answers;
    private int refusals;
    private int failures;

    /**
     * A wave that has ended.
     *
     * @param end as {@link System#nanoTime} tells it
     * @param nanos infinite if it has failed
     */
    record TimedWave(String shape, long end, double nanos) {}

    record Sample(Sent<QueryRequest> query, AnswerRows rows) {}

    synchronized void wave(String shape, long end, double nanos) {
        waves.add(new TimedWave(shape, end, nanos));
    }

    /** Keeps each answer with the same chance (reservoir sampling). */
    synchronized void answered(Sent<QueryRequest> query, AnswerRows rows) {
        int place = random.nextInt(++answers);
        if (samples.size() < MAX_SAMPLES) {
            samples.add(new Sample(query, rows));
        } else if (place < MAX_SAMPLES) {
            samples.set(place, new Sample(query, rows));
        }
    }

    /** Notes a BUSY after which the wallet asks again. */
    synchronized void refused() {
        refusals++;
    }

    synchronized void failed(String why) {
        failures++;
        firstFailure = firstFailure.or(() -> Optional.of(why));
    }

    synchronized List<TimedWave> waves() {
        return List.copyOf(waves);
    }

    synchronized List<Sample> samples() {
        return List.copyOf(samples);
    }

    synchronized Trial.Troubles troubles() {
        return new Trial.Troubles(refusals, failures, firstFailure);
    }
}
